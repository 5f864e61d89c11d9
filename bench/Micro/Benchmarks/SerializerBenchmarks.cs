using System.Globalization;
using System.Text;
using BenchmarkDotNet.Attributes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>A page of 500 pods in each form that clients ask for; goal: at most 12 ms for all of it.</summary>
public class SerializerBenchmarks
{
    private const int Page = 500;
    private const string Meta = "meta.k8s.io/v1";

    private readonly PooledBuffer _output = new();
    private readonly StoredObject[] _pods = MakePods();

    [Benchmark]
    public int ListAsJson() => Write(new ObjectJsonSerializer());

    [Benchmark]
    public int ListAsTable() => Write(new TableSerializer(TimeProvider.System, Meta, ""));

    [Benchmark]
    public int ListAsProtobuf() => Write(new ObjectProtobufSerializer(new ObjectMessages()));

    [Benchmark]
    public int ListAsMetadata() => Write(new MetadataSerializer(Meta));

    private static StoredObject[] MakePods()
    {
        var kind = new ServedKind(Pod.Definition, ObjectStrategy.Default);
        var pods = new StoredObject[Page];
        for (int index = 0; index < Page; index++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"web-7d4b9c6f5d-{index:d5}");
            byte[] json = Encoding.UTF8.GetBytes(PodSample.Json.Replace("NAME", name, StringComparison.Ordinal));
            var pod = (KubernetesObject)ObjectJson.Read(Pod.Definition, json);
            pods[index] = new StoredObject(kind, StorageCodec.Encode(pod), new Revision(1000 + index));
        }

        return pods;
    }

    private int Write(Serializer serializer)
    {
        _output.Clear();
        serializer.BeginList(_output, _pods[0].Kind);
        foreach (StoredObject pod in _pods)
        {
            serializer.WriteItem(_output, pod);
        }

        serializer.EndList(_output, new ListMetadata(new Revision(2000)));
        return _output.Length;
    }
}
