using Keelson.Hosting.Clients;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Machines.Plans;
using Keelson.Store;

namespace Keelson.Machines.Backups;

/// <summary>What a restored cluster does differently from the one that was saved.</summary>
internal static class RestorePlan
{
    private const long BumpMin = 1_000_000_000;
    private const long BumpPerSecond = 100_000;

    private static readonly DateTimeOffset RevisionEpoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Keys that refer to the old masters: API servers, plans, and elected leaders.</summary>
    public static IReadOnlyList<KeyRange> OfOldMasters { get; } =
    [
        KeyRange.Prefix(StoreConnection.ServersPrefix),
        KeyRange.Prefix(RuleComparison.Prefix),
        KeyRange.Prefix(PlanKind.Rotation.Prefix),
        KeyRange.Single(PlanKind.Upgrade.Key),
        KeyRange.Single(PlanKind.Settings.Key),
        KeyRange.Prefix("/registry/masterleases/"),
        KeyRange.Single($"/registry/leases/kube-system/{Elections.ControllersLease}"),
        KeyRange.Single($"/registry/leases/kube-system/{Elections.SchedulerLease}"),
    ];

    /// <summary>A drill has its cluster's keys, so these would lead its requests to the real machines.</summary>
    public static IReadOnlyList<KeyRange> OfRealMachines { get; } =
    [
        KeyRange.Prefix("/registry/minions/"),
        KeyRange.Prefix("/registry/leases/kube-node-lease/"),
        KeyRange.Prefix("/registry/pods/"),
    ];

    /// <summary>
    /// The revision at which a cluster goes on after a loss. It rises faster than any cluster writes, so it is ahead of
    /// every earlier restore too, of which the backup may know nothing.
    /// </summary>
    public static long RevisionAt(DateTimeOffset now) =>
        Math.Clamp((long)(BumpPerSecond * (now - RevisionEpoch).TotalSeconds), 0, RestoreOptions.RevisionBumpMax);

    /// <param name="laterRevisions">How many more the cluster is known to have made after the backup.</param>
    public static long BumpOf(BackupManifest backup, long laterRevisions, DateTimeOffset now)
    {
        long byClock = RevisionAt(now) - backup.Revision;
        return byClock > laterRevisions
            ? byClock
            : Math.Min(laterRevisions + BumpAfter(now - backup.Created), RestoreOptions.RevisionBumpMax);
    }

    /// <summary>For a clock that is or was wrong: more revisions than a cluster can make in some time.</summary>
    public static long BumpAfter(TimeSpan age) =>
        Math.Clamp(BumpMin + (BumpPerSecond * (long)age.TotalSeconds), BumpMin, RestoreOptions.RevisionBumpMax);

    /// <summary>False for the flags of an external store: a restored cluster has one of its own.</summary>
    public static bool Keeps(SharedFlags shared, string flag) =>
        GivenFlag.NameOf(flag) != FlagNames.StoreUrls && !shared.CopiedFiles.Contains(GivenFlag.NameOf(flag));

    /// <summary>
    /// Whether a flag gives the cluster an address that a drill must not take. The other values of the balancers' flag
    /// are words.
    /// </summary>
    public static bool ClaimsAddress(GivenFlag flag) => flag.Name == FlagNames.VirtualIP
        || (flag.Name == FlagNames.BalancerRange && flag.Value?.Any(char.IsAsciiDigit) == true);

    /// <summary>The command line that starts the restored cluster.</summary>
    /// <param name="runtime">The socket of this machine's container runtime; null for none.</param>
    public static IReadOnlyList<string> LineOf(
        SharedFlags shared, BackupManifest manifest, string directory, string? runtime) =>
    [
        "keelson", "up", $"--data-dir={directory}",
        .. manifest.AcceptsMachines ? ["--bind-address=0.0.0.0"] : Array.Empty<string>(),
        .. manifest.Flags.Where(flag => Keeps(shared, flag)),
        .. ClusterFamily.KeepRanges(manifest.Flags),
        $"{FlagNames.SimulatedNodes}={manifest.SimulatedNodes}",
        .. runtime is null || manifest.SimulatedNodes > 0
            ? Array.Empty<string>()
            : [$"--container-runtime-endpoint={runtime}"],
    ];
}
