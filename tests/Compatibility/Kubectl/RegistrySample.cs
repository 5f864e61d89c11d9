using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// A stored value as kube-apiserver encodes it (apimachinery, pkg/runtime/serializer/protobuf: a magic number and an
/// Unknown message with kind and object). Encoded here without the codec under test.
/// </summary>
internal sealed record RegistrySample(string Key, byte[] Value)
{
    public static IReadOnlyList<RegistrySample> ReadAll() =>
    [
        .. File.ReadLines(PeerPrograms.TestData("registry.txt"))
            .Where(static line => !line.StartsWith('#')).Select(Read),
    ];

    private static RegistrySample Read(string line)
    {
        string[] parts = line.Split(' ', 3);
        if (parts[1] == "text")
        {
            return new RegistrySample(parts[0], Encoding.UTF8.GetBytes(parts[2]));
        }

        string[] rest = parts[2].Split(' ', 2);
        var content = new MemoryStream();
        content.Write("k8s\0"u8);
        var output = new CodedOutputStream(content);
        Write(output, 1, new JsonObject { ["1"] = parts[1], ["2"] = rest[0] });
        Write(output, 2, JsonNode.Parse(rest[1])!);
        // Encoding and media type of the object: empty means the same as the envelope's.
        Write(output, 3, "");
        Write(output, 4, "");
        output.Flush();
        return new RegistrySample(parts[0], content.ToArray());
    }

    private static void Write(CodedOutputStream output, int number, JsonNode value)
    {
        switch (value)
        {
            case JsonArray all:
                all.ToList().ForEach(item => Write(output, number, item!));
                break;
            case JsonObject fields:
                output.WriteTag(number, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(Encode(fields)));
                break;
            case JsonValue text when text.TryGetValue(out string? content):
                output.WriteTag(number, WireFormat.WireType.LengthDelimited);
                output.WriteString(content);
                break;
            default:
                output.WriteTag(number, WireFormat.WireType.Varint);
                output.WriteInt64((long)value);
                break;
        }
    }

    private static byte[] Encode(JsonObject fields)
    {
        var content = new MemoryStream();
        var output = new CodedOutputStream(content);
        foreach ((string number, JsonNode? value) in fields)
        {
            Write(output, int.Parse(number, CultureInfo.InvariantCulture), value!);
        }

        output.Flush();
        return content.ToArray();
    }
}
