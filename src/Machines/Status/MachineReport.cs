using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Machines.Status;

/// <summary>What a running machine says of itself when a master asks. Later releases may only add fields.</summary>
internal sealed record MachineReport(string Name, MachineRole Role, string Version)
{
    public const string Path = "machine";

    /// <summary>The cluster and generation of its store member; null without one.</summary>
    public string? Cluster { get; init; }

    /// <summary>When that generation began, in milliseconds since 1970.</summary>
    public long ClusterBegan { get; init; }

    /// <summary>Why its member would not help to commit a write now; null if it would, or if it has none.</summary>
    public string? VoteObstacle { get; init; }

    /// <summary>The voters with which its member has no connection; null if it does not say.</summary>
    public IReadOnlyList<string>? Unreached { get; init; }

    /// <inheritdoc cref="RestoreHold.Find"/>
    public string? HeldBy { get; init; }

    /// <summary>Why a machine that is held did not rejoin; null unless it has tried and failed.</summary>
    public string? RejoinError { get; init; }

    /// <summary>The peer URLs of the other members, as it knows them.</summary>
    public required IReadOnlyList<string> Peers { get; init; }

    /// <summary>By its own clock; null if its release does not say.</summary>
    public DateTimeOffset? Now { get; init; }

    public long DiskFreeBytes { get; init; }

    /// <summary>Those of its store in the last day.</summary>
    public int Repairs { get; init; }

    /// <summary>Null without a continuous backup.</summary>
    public double? BackupLagSeconds { get; init; }

    /// <summary>The nodes that have a tunnel to this master, and its own; null on other machines.</summary>
    public IReadOnlyList<string>? Tunnels { get; init; }

    /// <summary>Why nodes have no tunnel to this master, as far as it knows; null on other machines.</summary>
    public IReadOnlyList<TunnelLack>? TunnelLacks { get; init; }

    /// <summary>Null unless it is a master that knows of a machine which has lost its name.</summary>
    public IReadOnlyList<RevokedMachine>? Revoked { get; init; }

    /// <summary>Whether this master wants Secrets encrypted, and has no key for that yet.</summary>
    public bool AwaitsEncryption { get; init; }

    /// <summary>Null if it has no directory volumes.</summary>
    public VolumeFolder? Volumes { get; init; }

    /// <summary>The value of --pod-network with which it runs; null if that is not recorded.</summary>
    public string? PodNetwork { get; init; }

    /// <summary>Null if it does not use WireGuard.</summary>
    public PeerReport? WireGuard { get; init; }

    /// <summary>Null if it checks no VXLAN paths.</summary>
    public VxlanReport? Vxlan { get; init; }

    /// <inheritdoc cref="UpgradeTarget.Exclusion"/>
    public string? UpgradeExclusion { get; init; }

    /// <summary>Null if it has taken part in none.</summary>
    public RolloutProgress? Upgrade { get; init; }

    /// <summary>Whether it follows the settings that are stored in its cluster.</summary>
    public bool TakesSettings { get; init; }

    /// <summary>How far it is with a change of those; null if it has seen none.</summary>
    public RolloutProgress? Settings { get; init; }

    /// <summary>Whether its container runtime was too slow to respond, which load alone can explain.</summary>
    public bool HasRuntimeTimedOut { get; init; }

    /// <summary>The problems that only this machine can see.</summary>
    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <exception cref="JsonException">The bytes are no report.</exception>
    public static MachineReport Parse(byte[] page)
    {
        // The serializer refuses null for a property, but not for an item of a list or of a map.
        MachineReport? report = JsonSerializer.Deserialize(page, StatusJson.Default.MachineReport);
        return report is null || report.ListItems().Contains(null)
            ? throw new JsonException("its report has a null in place of a value")
            : report;
    }

    public byte[] ToPage() => JsonSerializer.SerializeToUtf8Bytes(this, StatusJson.Default.MachineReport);

    private object?[] ListItems() =>
    [
        .. Peers, .. Unreached ?? [], .. Findings, .. Tunnels ?? [], .. TunnelLacks ?? [], .. Revoked ?? [],
        .. Volumes?.Names ?? [], .. Volumes?.Released ?? [],
        .. WireGuard?.Silent ?? [], .. WireGuard?.Relayed.Values ?? [], .. Vxlan?.Silent ?? [], .. Vxlan?.Cut ?? [],
    ];
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MachineReport))]
internal sealed partial class StatusJson : JsonSerializerContext;
