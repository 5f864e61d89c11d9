using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Keelson.Hosting.Local.Life;

/// <summary>Reads and writes a <see cref="MachineRecord"/>, which is replaced as a whole.</summary>
internal static class RecordFile
{
    public const string Name = "machine.json";

    private const int Version = 2;
    private const string VersionField = "version";

    /// <exception cref="IOException">The file is damaged, or of a later release.</exception>
    public static MachineRecord Read(IMachineFiles files)
    {
        try
        {
            JsonObject json = files.Read(Name) is { } text
                ? JsonNode.Parse(text) as JsonObject ?? throw new JsonException("it is no object")
                : [];
            int? version = (int?)json[VersionField];
            if (version > Version)
            {
                throw new IOException(
                    $"expected version {Version} in {files.PathOf(Name)}, found {version}: run a later release");
            }

            bool isMember = version is null ? json.Count > 0 : json.ContainsKey("isMaster");
            MachineRecord record =
                version is null ? EarlierFiles.Read(files) : json.Deserialize(RecordJson.Default.MachineRecord)!;
            return !isMember ? record : record with
            {
                Membership = json.Deserialize(MachineJson.Default.MachineFile),
                IsInEarlierFiles = version is null,
            };
        }
        catch (Exception damage) when (damage is JsonException or InvalidOperationException or FormatException)
        {
            throw new IOException($"{files.PathOf(Name)} is damaged: {damage.Message}", damage);
        }
    }

    public static void Write(IMachineFiles files, MachineRecord record)
    {
        JsonObject json = record.Membership is { } member
            ? JsonSerializer.SerializeToNode(member, MachineJson.Default.MachineFile)!.AsObject()
            : [];
        if (record.IsInEarlierFiles && EarlierFiles.CanHold(record))
        {
            EarlierFiles.Write(files, record);
        }
        else if (JsonSerializer.SerializeToNode(record, RecordJson.Default.MachineRecord)!.AsObject() is var own
            && own.Count + json.Count > 0)
        {
            json.Insert(0, VersionField, Version);
            foreach ((string field, JsonNode? value) in own)
            {
                json[field] = value?.DeepClone();
            }
        }

        if (json.Count > 0)
        {
            files.Write(Name, json.ToJsonString(MachineJson.Default.Options) + "\n");
        }

        if (record.Exchange is null && !(record.IsInEarlierFiles && EarlierFiles.CanHold(record)))
        {
            EarlierFiles.Delete(files);
        }

        if (json.Count == 0)
        {
            files.Delete(Name);
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MachineRecord))]
internal sealed partial class RecordJson : JsonSerializerContext;
