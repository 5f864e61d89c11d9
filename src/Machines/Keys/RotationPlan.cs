using System.Text.Json.Serialization;

namespace Keelson.Machines.Keys;

/// <summary>A rotation of keys that is under way. It is in the store, so that any master can go on with it.</summary>
/// <param name="Id">Tells this rotation from earlier rotations.</param>
internal sealed record RotationPlan(string Id, RotationKind Kind, RotationStage Stage)
{
    /// <summary>The new keys, encrypted for each master by its name.</summary>
    public Dictionary<string, byte[]>? Envelopes { get; init; }

    /// <summary>Pods that were created after this time have the new CA and a new token.</summary>
    public DateTimeOffset? PodsAfter { get; init; }
}

/// <summary>How far a master has followed a <see cref="RotationPlan"/>.</summary>
/// <param name="PublicKey">The key for the master's envelope.</param>
/// <param name="Error">Why the master has not reached the stage; empty if it has.</param>
internal sealed record RotationReport(string Id, RotationStage Stage, byte[] PublicKey, string Error)
{
    /// <summary>
    /// An arbiter reports its key here, in Base64. Every release seals the CAs' keys for each <see cref="PublicKey"/>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ArbiterKey { get; init; }
}

internal enum RotationKind
{
    /// <summary>All CAs, and the key of service account tokens.</summary>
    CAs,

    SecretsKey,
}

/// <summary>No master is more than one stage behind, and any two in a row work together.</summary>
internal enum RotationStage
{
    /// <summary>Each master makes a key pair, with which it gets the new keys.</summary>
    Begun,

    /// <summary>The new keys are accepted beside the old ones.</summary>
    Accepting,

    /// <summary>The new keys sign and encrypt, except the serving CA, which clients may not know yet.</summary>
    Signing,

    /// <summary>The new serving CA signs too.</summary>
    Serving,

    /// <summary>The old keys are gone.</summary>
    Retired,
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(RotationPlan))]
[JsonSerializable(typeof(RotationReport))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class RotationJson : JsonSerializerContext;
