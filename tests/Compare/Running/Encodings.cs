using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Client.Yaml;
using Keelson.Compare.Cases;
using Keelson.Objects;
using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Compare.Running;

/// <summary>Converts between JSON and the other encodings.</summary>
internal static class Encodings
{
    /// <summary>A body that protobuf cannot hold, such as one with a wrong type, is sent as JSON.</summary>
    public static HttpContent Encode(string text, string type)
    {
        byte[] body = Encoding.UTF8.GetBytes(text);
        if (type == Step.Yaml)
        {
            var yaml = new ArrayBufferWriter<byte>();
            YamlWriter.Write(yaml, body);
            body = yaml.WrittenSpan.ToArray();
        }
        else if (type == Step.Protobuf)
        {
            (body, type) = ToProtobuf(body) is { } message ? (message, type) : (body, Step.Json);
        }

        return new ByteArrayContent(body) { Headers = { ContentType = new(type) } };
    }

    public static string Decode(byte[] body, string? type)
    {
        if (type == Step.Yaml)
        {
            var json = new PooledBuffer();
            YamlReader.CopyTo(new JsonWriter(json), body);
            string text = Encoding.UTF8.GetString(json.Written);
            json.Release();
            return text;
        }

        return type == Step.Protobuf ? FromProtobuf(body)
            : type == Step.Json ? Encoding.UTF8.GetString(body)
            : JsonValue.Create(Encoding.UTF8.GetString(body)).Text();
    }

    /// <summary>The events of a watch: lines of JSON, or protobuf messages after their lengths.</summary>
    public static async IAsyncEnumerable<string> ReadEventsAsync(
        HttpContent content, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        Stream stream = await content.ReadAsStreamAsync(cancellation);
        using var lines = new StreamReader(stream);
        bool isProtobuf = content.Headers.ContentType?.MediaType == Step.Protobuf;
        while (!isProtobuf && await lines.ReadLineAsync(cancellation) is { } line)
        {
            yield return line;
        }

        byte[] length = new byte[sizeof(int)];
        while (isProtobuf && await stream.ReadAtLeastAsync(length, length.Length, false, cancellation) > 0)
        {
            byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await stream.ReadExactlyAsync(frame, cancellation);
            string value = FromProtobuf(Field(Field(frame, 2)[0], 1)[0]);
            yield return $$"""{"type":"{{Encoding.UTF8.GetString(Field(frame, 1)[0])}}","object":{{value}}}""";
        }
    }

    private static KindDescription? Find(string apiVersion, string name) => name == "Status"
        ? Objects.MetaV1.Status.Definition
        : Scheme.Kinds.FirstOrDefault(kind => kind.Name == name && kind.ApiVersion == apiVersion);

    private static byte[]? ToProtobuf(byte[] json)
    {
        var value = JsonNode.Parse(json);
        if (Find(value.TextAt("apiVersion"), value.TextAt("kind")) is not { } kind)
        {
            return null;
        }

        try
        {
            var output = new ProtoBuffer();
            ObjectProtobuf.Write(output, ObjectJson.Read(kind, json));
            return output.Written.ToArray();
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    private static string FromProtobuf(byte[] document)
    {
        byte[] message = ObjectProtobuf.Open(document, out TypeMeta type).ToArray();
        if (!type.Kind.EndsWith("List", StringComparison.Ordinal))
        {
            return ToJson(Find(type.ApiVersion, type.Kind)!, message);
        }

        KindDescription kind = Find(type.ApiVersion, type.Kind[..^"List".Length])!;
        var metadata = Objects.MetaV1.ListMeta.ReadMessage(new ProtoObjectReader(Field(message, 1)[0]));
        string head = Objects.Rules.FieldValue.Of(metadata, Objects.MetaV1.ListMeta.WriteJson).Text!;
        string items = string.Join(',', Field(message, 2).Select(item => ToJson(kind, item)));
        return $$"""{"kind":"{{type.Kind}}","metadata":{{head}},"items":[{{items}}]}""";
    }

    private static string ToJson(KindDescription kind, byte[] message) =>
        Encoding.UTF8.GetString(ObjectJson.ToBytes(ObjectProtobuf.Read(kind, message)));

    private static List<byte[]> Field(byte[] message, int number)
    {
        List<byte[]> values = [];
        var reader = new ProtoObjectReader(message);
        while (reader.Next())
        {
            if (reader.Field == number)
            {
                values.Add(reader.Span().ToArray());
            }
            else
            {
                reader.Skip();
            }
        }

        return values;
    }
}
