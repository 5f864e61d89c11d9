using System.Buffers;
using System.Buffers.Binary;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>Goal: Go clients can decode documents and watch events in protobuf.</summary>
public sealed class ObjectProtobufSerializerTests
{
    private static readonly StoredObject First =
        TestObjects.Store("v1 Pod", """ "spec":{"nodeName":"n1"},"status":{"phase":"Running"} """);

    private static readonly StoredObject Second = TestObjects.Store("v1 Pod", """{"metadata":{"name":"db"}}""", 8);

    [Test]
    public void Object_InItsEnvelope_IsTheSame()
    {
        var output = new PooledBuffer();
        Objects().WriteObject(output, First);
        AssertIsFirst(output.Written);
    }

    [Test]
    public void List_OfPods_IsAPodList()
    {
        var output = new PooledBuffer();
        WriteList(Objects(), output);
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(output.Written, out TypeMeta type);
        Assert.That(type, Is.EqualTo(new TypeMeta("v1", "PodList")));
        (ListMeta metadata, List<string> names) = ReadList(message, static item =>
            ((Pod)ObjectProtobuf.Read(Pod.Definition, item)).Metadata.Name);
        Assert.Multiple(() =>
        {
            Assert.That(names, Is.EqualTo(new[] { "web", "db" }));
            Assert.That(metadata.ResourceVersion, Is.EqualTo("9"));
            Assert.That(metadata.Continue, Is.EqualTo("more"));
        });
    }

    [Test]
    public void List_OfMetadata_HasNothingElse()
    {
        var output = new PooledBuffer();
        WriteList(new ObjectProtobufSerializer(new MetadataMessages("meta.k8s.io/v1")), output);
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(output.Written, out TypeMeta type);
        Assert.That(type, Is.EqualTo(new TypeMeta("meta.k8s.io/v1", "PartialObjectMetadataList")));
        (_, List<string> items) = ReadList(message, static item =>
        {
            // Decoded as pods, because metadata is field 1 in both types.
            var pod = (Pod)ObjectProtobuf.Read(Pod.Definition, item);
            return $"{pod.Metadata.Name}@{pod.Metadata.ResourceVersion}{pod.Spec.NodeName}";
        });
        Assert.That(items, Is.EqualTo(new[] { "web@7", "db@8" }));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void List_TooLongToBeKeptBack_GoesOnAsJson(bool isMetadata)
    {
        Serializer json = isMetadata ? new MetadataSerializer("meta.k8s.io/v1") : new ObjectJsonSerializer();
        var serializer = new ObjectProtobufSerializer(
            isMetadata ? new MetadataMessages("meta.k8s.io/v1") : new ObjectMessages())
        {
            Fallback = json,
        };
        serializer.StopBuffering();
        var output = new PooledBuffer();
        WriteList(serializer, output);
        var expected = new PooledBuffer();
        WriteList(json, expected);
        Assert.That(serializer.ContentType, Is.EqualTo("application/json"));
        Assert.That(
            JsonNode.DeepEquals(JsonNode.Parse(output.Written), JsonNode.Parse(expected.Written)), Is.True,
            () => System.Text.Encoding.UTF8.GetString(output.Written));
    }

    [Test]
    public void List_TooLongForAClientWithoutJson_IsStillProtobuf()
    {
        var output = new PooledBuffer();
        ObjectProtobufSerializer twice = Objects();
        twice.StopBuffering();
        WriteList(twice, output);
        Assert.That(output.Length, Is.Zero, "the first pass only measures");
        WriteList(twice, output);
        var expected = new PooledBuffer();
        WriteList(Objects(), expected);
        Assert.That(output.Written.ToArray(), Is.EqualTo(expected.Written.ToArray()));
    }

    [Test]
    public void List_BufferedInPieces_EqualsTheStreamedOne()
    {
        static byte[] Write(Serializer serializer, int stopsBufferingAt = -1)
        {
            var output = new PooledBuffer();
            serializer.BeginList(output, First.Kind);
            for (int index = 0; index < 10_000; index++)
            {
                serializer.WriteItem(output, First with { Revision = new Revision(index + 1) });
                if (index == stopsBufferingAt)
                {
                    serializer.StopBuffering();
                }
            }

            serializer.EndList(output, new ListMetadata(new Revision(9)));
            return output.Written.ToArray();
        }

        ObjectProtobufSerializer twice = Objects();
        Assert.That(Write(twice, stopsBufferingAt: 9000), Is.Empty);
        byte[] streamed = Write(twice);
        Assert.That(streamed, Has.Length.GreaterThan(600_000));
        Assert.That(Write(Objects()).SequenceEqual(streamed), Is.True);
    }

    /// <summary>The list has about 2.5 MB.</summary>
    [TestCase(10_000_000, false, Description = "fits as it is")]
    [TestCase(1_000_000, true)]
    [TestCase(100_000, false, Description = "is too long anyway")]
    public void List_ThatFitsOnlyCompressed_IsCompressedAndStaysTheSame(int bytesMax, bool isCompressed)
    {
        var (plain, output) = (new PooledBuffer(), new PooledBuffer());
        WriteLongList(Objects(), plain, bytesMax: int.MaxValue);
        long buffered = WriteLongList(Objects(), output, bytesMax);
        Assert.That(buffered < plain.Length / 4, Is.EqualTo(isCompressed), $"{buffered} of {plain.Length} bytes");
        Assert.That(output.Written.SequenceEqual(plain.Written), Is.True);
    }

    [Test]
    public void List_GivenUpAfterItWasCompressed_IsMeasuredInFull()
    {
        var (plain, output) = (new PooledBuffer(), new PooledBuffer());
        WriteLongList(Objects(), plain, bytesMax: int.MaxValue);
        ObjectProtobufSerializer twice = Objects();
        WriteLongList(twice, output, bytesMax: 1_000_000, stopsBufferingAt: 900);
        WriteLongList(twice, output, bytesMax: 1_000_000);
        Assert.That(output.Written.SequenceEqual(plain.Written), Is.True);
    }

    [Test]
    public void Piece_ThatDoesNotShrink_StaysAsItIs()
    {
        byte[] noise = new byte[100_000];
        TestContext.CurrentContext.Random.NextBytes(noise);
        var content = new PooledBuffer();
        content.Write(noise);
        var piece = new ListPiece(content);
        piece.Compress();
        Assert.That(piece.BufferedBytes, Is.EqualTo(noise.Length));
        Assert.That(piece.Open().Span.SequenceEqual(noise), Is.True);
    }

    [Test]
    public void Stream_OfEvents_IsFramesWithLengths()
    {
        var output = new PooledBuffer();
        ObjectProtobufSerializer stream = Objects();
        stream.WriteEvent(output, "ADDED", First);
        stream.WriteBookmark(output, First.Kind, new Revision(12), endsInitialEvents: false);
        stream.WriteError(output, StatusErrors.Expired("too old"));
        ReadOnlySpan<byte> rest = output.Written;
        AssertIsFirst(ReadFrame(ref rest, "ADDED"));

        ReadOnlySpan<byte> bookmark = ObjectProtobuf.Open(ReadFrame(ref rest, "BOOKMARK"), out _);
        Assert.That(
            ((Pod)ObjectProtobuf.Read(Pod.Definition, bookmark)).Metadata.ResourceVersion, Is.EqualTo("12"));

        ReadOnlySpan<byte> error = ObjectProtobuf.Open(ReadFrame(ref rest, "ERROR"), out TypeMeta type);
        Assert.That(type, Is.EqualTo(new TypeMeta("v1", "Status")));
        Assert.That(((Status)ObjectProtobuf.Read(Status.Definition, error)).Code, Is.EqualTo(410));
        Assert.That(rest.IsEmpty, Is.True);
    }

    private static ObjectProtobufSerializer Objects() => new(new ObjectMessages());

    private static void AssertIsFirst(ReadOnlySpan<byte> document)
    {
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(document, out TypeMeta type);
        Assert.That(type, Is.EqualTo(new TypeMeta("v1", "Pod")));
        Assert.That(ObjectProtobuf.Read(Pod.Definition, message).DeepEquals(First.Decode()), Is.True);
    }

    private static void WriteList(Serializer serializer, PooledBuffer output)
    {
        serializer.BeginList(output, First.Kind);
        serializer.WriteItem(output, First);
        serializer.WriteItem(output, Second);
        serializer.EndList(output, new ListMetadata(new Revision(9)) { Continue = "more" });
    }

    /// <summary>Returns how many bytes were buffered at the end.</summary>
    private static long WriteLongList(
        Serializer serializer, PooledBuffer output, int bytesMax, int stopsBufferingAt = -1)
    {
        const int Items = 1000;
        StoredObject pod = TestObjects.Store("v1 Pod", $$""" "status":{"message":"{{new string('x', 2400)}}"} """);
        serializer.BeginList(output, pod.Kind);
        for (int count = 1; count <= Items; count++)
        {
            serializer.WriteItem(output, pod with { Revision = new Revision(count) });
            serializer.PlanBuffering(count / (double)Items, bytesMax);
            if (count == stopsBufferingAt)
            {
                serializer.StopBuffering();
            }
        }

        long buffered = serializer.BufferedBytes;
        serializer.EndList(output, new ListMetadata(new Revision(9)));
        return buffered;
    }

    private static (ListMeta Metadata, List<string> Items) ReadList(
        ReadOnlySpan<byte> message, Func<byte[], string> describe)
    {
        var metadata = new ListMeta();
        var items = new List<string>();
        var reader = new ProtoObjectReader(message);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                metadata = ListMeta.ReadProto(ref reader);
            }
            else
            {
                Assert.That(reader.Field, Is.EqualTo(2));
                items.Add(describe(reader.Bytes()));
            }
        }

        return (metadata, items);
    }

    /// <summary>Reads one frame of the stream and returns its object.</summary>
    private static ReadOnlySpan<byte> ReadFrame(ref ReadOnlySpan<byte> stream, string expectedType)
    {
        int length = BinaryPrimitives.ReadInt32BigEndian(stream);
        var change = new ProtoObjectReader(stream.Slice(sizeof(int), length));
        stream = stream[(sizeof(int) + length)..];
        Assert.That(change.Next() && change.Field == 1, Is.True);
        Assert.That(change.Text(), Is.EqualTo(expectedType));
        Assert.That(change.Next() && change.Field == 2, Is.True);
        var raw = new ProtoObjectReader(change.Span());
        Assert.That(raw.Next() && raw.Field == 1, Is.True);
        return raw.Bytes();
    }
}
