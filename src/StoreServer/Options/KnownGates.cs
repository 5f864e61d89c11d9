using Keelson.Base.Codec;

namespace Keelson.StoreServer.Options;

/// <summary>
/// --feature-gates: <c>Name=true,Name=false</c> (etcd 3.6, server/features/etcd_features.go). Errors are those of
/// Kubernetes' feature gates, which etcd uses.
/// </summary>
internal static class KnownGates
{
    public const string InitialCorruptCheck = "InitialCorruptCheck";
    public const string CompactHashCheck = "CompactHashCheck";
    public const string SetMemberLocalAddr = "SetMemberLocalAddr";

    /// <summary>What these gates switch is always on here, or not needed.</summary>
    private static readonly string[] WithoutEffect =
    [
        "AllAlpha", "AllBeta", "FastLeaseKeepAlive", "LeaseCheckpoint", "LeaseCheckpointPersist", "PriorityRequest",
        "StopGRPCServiceOnDefrag", "TxnModeWriteWithSharedBuffer",
    ];

    private static readonly string[] OnByDefault = ["FastLeaseKeepAlive", "TxnModeWriteWithSharedBuffer"];

    /// <summary>Each gate, how mature it is in etcd 3.7, and whether it is on.</summary>
    public static IEnumerable<(string Name, string Stage, bool IsOn)> List(StoreServerOptions options) =>
    [
        .. WithoutEffect.Select(name =>
            (name, StageOf(name), Find(options, name) ?? OnByDefault.Contains(name))),
        (InitialCorruptCheck, StageOf(InitialCorruptCheck), options.ChecksHistoryAtStart),
        (CompactHashCheck, StageOf(CompactHashCheck), options.ChecksCompactedHistory),
        (SetMemberLocalAddr, StageOf(SetMemberLocalAddr), options.LocalPeerAddress is not null),
    ];

    public static bool IsOn(StoreServerOptions options, string name) => Find(options, name) == true;

    public static IEnumerable<string> Check(StoreServerOptions options)
    {
        foreach (string gate in options.FeatureGates)
        {
            (string name, string? value) = Split(gate);
            if (value is null)
            {
                yield return $"missing bool value for {name}";
            }
            else if (name is not (InitialCorruptCheck or CompactHashCheck or SetMemberLocalAddr)
                && !WithoutEffect.Contains(name))
            {
                yield return $"unrecognized feature gate: {name}";
            }
            else if (ReadBoolean(value) is null)
            {
                yield return $"invalid value of {name}={value}, err: strconv.ParseBool: parsing \"{value}\": "
                    + "invalid syntax";
            }
        }
    }

    private static string StageOf(string name) =>
        name == "AllBeta" || OnByDefault.Contains(name) ? "BETA" : "ALPHA";

    /// <summary>The gate's value in the options; null if it is not set.</summary>
    private static bool? Find(StoreServerOptions options, string name) =>
        options.FeatureGates.Select(Split).Where(gate => gate.Name == name)
            .Select(static gate => ReadBoolean(gate.Value)).LastOrDefault();

    private static (string Name, string? Value) Split(string gate)
    {
        string[] parts = gate.Split('=', 2);
        return (parts[0].Trim(), parts.Length > 1 ? parts[1].Trim() : null);
    }

    private static bool? ReadBoolean(string? text) =>
        text is null ? null : GoBoolean.Parse(text);
}
