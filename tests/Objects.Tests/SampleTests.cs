using System.Text.Json.Nodes;
using Keelson.Base.Codec;
using Keelson.Objects.Json;

namespace Keelson.Objects.Tests;

/// <summary>Goal: JSON and protobuf equal Kubernetes' byte for byte, for every kind.</summary>
[Category("System")]
public sealed class SampleTests
{
    /// <summary>Upstream keeps no samples of metrics.</summary>
    private static IEnumerable<KindDescription> Kinds =>
        Scheme.Kinds.Where(static kind => !kind.Group.EndsWith("metrics.k8s.io", StringComparison.Ordinal));

    [TestCaseSource(nameof(Kinds))]
    public void JsonToProtobuf_UpstreamSample_IsTheSameBytes(KindDescription kind)
    {
        (byte[] json, byte[] protobuf) = Sample(kind);
        List<FieldProblem> problems = [];
        ApiDocument value = ObjectJson.Read(kind, json, problems);
        var output = new ProtoBuffer();
        ObjectProtobuf.Write(output, value);
        Assert.Multiple(() =>
        {
            Assert.That(problems, Is.Empty);
            Assert.That(Convert.ToHexString(output.Written), Is.EqualTo(Convert.ToHexString(protobuf)));
        });
    }

    [TestCaseSource(nameof(Kinds))]
    public void ProtobufToJson_UpstreamSample_IsTheSameDocument(KindDescription kind)
    {
        (byte[] json, byte[] protobuf) = Sample(kind);
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(protobuf, out TypeMeta type);
        ApiDocument value = ObjectProtobuf.Read(kind, message);
        var output = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(output), value);
        JsonNode expected = JsonNode.Parse(json)!;
        foreach (JsonNode? claim in expected["spec"]?["volumeClaimTemplates"]?.AsArray() ?? [])
        {
            // The server writes apiVersion and kind of nested objects, the sample does not have them.
            claim!["apiVersion"] = "v1";
            claim["kind"] = "PersistentVolumeClaim";
        }

        Assert.Multiple(() =>
        {
            Assert.That(type, Is.EqualTo(new TypeMeta(kind.ApiVersion, kind.Name)));
            Assert.That(
                JsonNode.DeepEquals(JsonNode.Parse(output.Written), expected),
                Is.True,
                () => System.Text.Encoding.UTF8.GetString(output.Written));
        });
    }

    [TestCaseSource(nameof(Kinds))]
    public void Clone_UpstreamSample_IsEqualAndItsOwn(KindDescription kind)
    {
        (byte[] json, _) = Sample(kind);
        ApiDocument value = ObjectJson.Read(kind, json);
        ApiDocument clone = value.Clone();
        Assert.That(clone.DeepEquals(value), Is.True);
        if (clone is KubernetesObject named)
        {
            named.Metadata.Labels!["another"] = "";
            Assert.That(clone.DeepEquals(value), Is.False);
            Assert.That(((KubernetesObject)value).Metadata.Labels, Does.Not.ContainKey("another"));
        }
    }

    private static (byte[] Json, byte[] Protobuf) Sample(KindDescription kind) =>
        UpstreamSamples.Require(kind.Group, kind.Version, kind.Name);
}
