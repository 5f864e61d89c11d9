using Keelson.Hosting.Clients;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Keys;
using Keelson.Hosting.Stores;
using Keelson.Store;

namespace Keelson.Hosting.Backups;

/// <summary>What a restored cluster does differently from the one that was saved.</summary>
internal static class RestorePlan
{
    private const long BumpMin = 1_000_000_000;
    private const long BumpPerSecond = 100_000;

    /// <summary>Keys that refer to the old masters: API servers (ours and Kubernetes'), and elected leaders.</summary>
    public static IReadOnlyList<KeyRange> OfOldMasters { get; } =
    [
        KeyRange.Prefix(StoreConnection.ServersPrefix),
        KeyRange.Prefix(RuleComparison.Prefix),
        KeyRange.Prefix(RotationStore.Prefix),
        KeyRange.Prefix("/registry/masterleases/"),
        KeyRange.Single($"/registry/leases/kube-system/{Elections.ControllersLease}"),
        KeyRange.Single($"/registry/leases/kube-system/{Elections.SchedulerLease}"),
    ];

    /// <summary>
    /// More revisions than the old cluster can have made since the backup. It grows with time, so that a second restore
    /// of the same file is ahead of the first one too.
    /// </summary>
    public static long BumpAfter(TimeSpan age) =>
        Math.Clamp(BumpMin + (BumpPerSecond * (long)age.TotalSeconds), BumpMin, RestoreOptions.RevisionBumpMax);

    /// <summary>False for the flags of an external store: a restored cluster has one of its own.</summary>
    public static bool Keeps(SharedFlags shared, string flag) =>
        GivenFlag.NameOf(flag) != FlagNames.StoreUrls && !shared.CopiedFiles.Contains(GivenFlag.NameOf(flag));

    /// <summary>The command line that starts the restored cluster.</summary>
    /// <param name="runtime">The socket of this machine's container runtime; null for none.</param>
    public static IReadOnlyList<string> LineOf(
        SharedFlags shared, BackupManifest manifest, string directory, string? runtime) =>
    [
        "keelson", "up", $"--data-dir={directory}",
        .. manifest.AcceptsMachines ? ["--bind-address=0.0.0.0"] : Array.Empty<string>(),
        .. manifest.Flags.Where(flag => Keeps(shared, flag)),
        $"{FlagNames.SimulatedNodes}={manifest.SimulatedNodes}",
        .. runtime is null || manifest.SimulatedNodes > 0
            ? Array.Empty<string>()
            : [$"--container-runtime-endpoint={runtime}"],
    ];
}
