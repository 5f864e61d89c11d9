using System.Buffers;
using System.Text;
using System.Text.Json;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.NodeV1;
using Keelson.Objects.StorageV1;
using TokenRequest = Keelson.Objects.AuthenticationV1.TokenRequest;

namespace Keelson.NodeAgent.Offline;

/// <summary>The objects from which an autonomous node starts (docs/formats/autonomous-node.md).</summary>
/// <param name="Lists">What its informers have, by <see cref="StorageRules.KeyOf(Client.ListRequest)"/>.</param>
/// <param name="Reads">What its pods have read, with null for an object that does not exist.</param>
internal sealed record StoredState(
    IReadOnlyDictionary<string, IReadOnlyList<KubernetesObject>> Lists,
    IReadOnlyDictionary<string, KubernetesObject?> Reads)
{
    private const int Version = 1;

    public static IReadOnlyList<KindDescription> ListedKinds { get; } =
    [
        Pod.Definition, Node.Definition, Service.Definition, EndpointSlice.Definition, ServiceCIDR.Definition,
        NetworkPolicy.Definition, Namespace.Definition,
    ];

    public static IReadOnlyList<KindDescription> ReadKinds { get; } =
    [
        ConfigMap.Definition, Secret.Definition, PersistentVolumeClaim.Definition, PersistentVolume.Definition,
        RuntimeClass.Definition, CSIDriver.Definition, TokenRequest.Definition,
    ];

    /// <exception cref="FormatException">The file is damaged, of a later version, or of another node.</exception>
    public static StoredState Parse(byte[] content, string node)
    {
        try
        {
            using var document = JsonDocument.Parse(content);
            JsonElement root = document.RootElement;
            if (root.GetProperty("version").GetInt32() is var version and not Version)
            {
                throw new FormatException($"expected version {Version}, found {version}");
            }

            return root.GetProperty("node").GetString() is var owner && owner != node
                ? throw new FormatException($"expected the objects of node {node}, found those of {owner}")
                : new StoredState(
                    root.GetProperty("lists").EnumerateObject().ToDictionary(
                        static list => list.Name,
                        static IReadOnlyList<KubernetesObject> (list) => [.. list.Value.EnumerateArray().Select(Read)]),
                    root.GetProperty("reads").EnumerateObject().ToDictionary(
                        static read => read.Name,
                        static read => read.Value.ValueKind == JsonValueKind.Null ? null : Read(read.Value)));
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException
            or InvalidOperationException or ArgumentException or Objects.Json.ObjectFormatException)
        {
            throw new FormatException($"the file is damaged: {exception.Message}", exception);
        }
    }

    /// <summary>Equal states give equal bytes.</summary>
    public byte[] ToBytes(string node)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteNumber("version", Version);
            json.WriteString("node", node);
            json.WriteStartObject("lists");
            foreach (string key in Lists.Keys.Order(StringComparer.Ordinal))
            {
                json.WriteStartArray(key);
                foreach (KubernetesObject item in Lists[key].OrderBy(NameOf, StringComparer.Ordinal))
                {
                    json.WriteRawValue(ObjectJson.ToBytes(item), skipInputValidation: true);
                }

                json.WriteEndArray();
            }

            json.WriteEndObject();
            json.WriteStartObject("reads");
            foreach (string key in Reads.Keys.Order(StringComparer.Ordinal))
            {
                json.WritePropertyName(key);
                json.WriteRawValue(
                    Reads[key] is { } found ? ObjectJson.ToBytes(found) : "null"u8, skipInputValidation: true);
            }

            json.WriteEndObject();
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static string NameOf(KubernetesObject item) => $"{item.Metadata.Namespace}/{item.Metadata.Name}";

    private static KubernetesObject Read(JsonElement item)
    {
        string? name = item.GetProperty("kind").GetString();
        KindDescription kind = ListedKinds.Concat(ReadKinds).FirstOrDefault(kind => kind.Name == name)
            ?? throw new FormatException($"the file is damaged: it has an object of the kind {name}");
        return (KubernetesObject)ObjectJson.Read(kind, Encoding.UTF8.GetBytes(item.GetRawText()));
    }
}
