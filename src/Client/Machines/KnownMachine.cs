using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Machines;

/// <summary>
/// What a cluster has recorded about the machine behind a node's name (docs/formats/keys.md). The record outlasts the
/// Node. A name without a record is like one with an empty record.
/// </summary>
internal sealed record KnownMachine(string Name)
{
    /// <summary>The SHA-256 hashes of its latest client certificates, the newest first.</summary>
    public IReadOnlyList<string> Certificates { get; init; } = [];

    /// <summary>No certificate that this record knows of, or has revoked, became valid later.</summary>
    public DateTimeOffset? IssuedAt { get; init; }

    /// <summary>
    /// The store's revision just before a machine last lost this name, by its removal or to a successor. From then on,
    /// only the listed certificates count. Null if that has never happened.
    /// </summary>
    public long? ShutOutAfter { get; init; }

    /// <summary>No machine has the name now.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The UID of the Node that was deleted last.</summary>
    public string? DeletedNode { get; init; }

    /// <summary>Whether that Node was autonomous.</summary>
    public bool WasAutonomous { get; init; }

    /// <summary>The pod ranges that a deleted Node had. While a Node has ranges, those count instead.</summary>
    public IReadOnlyList<string> PodRanges { get; init; } = [];

    /// <summary>The machine may still use those ranges, so no other node gets them.</summary>
    public bool HoldsRanges { get; init; }

    /// <summary>Whether the deletion of this Node is recorded. Simulated nodes report no boot, and are not.</summary>
    public static bool IsRecorded(Node node) => node.Status.NodeInfo.BootID.Length > 0;

    /// <exception cref="JsonException">The text is no record.</exception>
    public static KnownMachine Parse(string json) =>
        JsonSerializer.Deserialize(json, KnownMachineJson.Default.KnownMachine)
        ?? throw new JsonException("expected an object, found null");

    public string ToJson() => JsonSerializer.Serialize(this, KnownMachineJson.Default.KnownMachine);
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(KnownMachine))]
internal sealed partial class KnownMachineJson : JsonSerializerContext;
