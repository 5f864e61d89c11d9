using System.Collections.Frozen;

namespace Keelson.EtcdServer.Flags;

/// <summary>All of etcd's flags, of 3.5 and later.</summary>
internal static class FlagTable
{
    /// <summary>Up to 3.6, experimental flags had this prefix; both forms are accepted.</summary>
    private const string ExperimentalPrefix = "experimental-";

    public static readonly (string Title, Flag[] Flags)[] Groups =
    [
        (MemberFlags.Title, MemberFlags.All),
        (ClusterFlags.Title, ClusterFlags.All),
        (SecurityFlags.Title, SecurityFlags.All),
        (MonitoringFlags.Title, MonitoringFlags.All),
        (BackupFlags.Title, BackupFlags.All),
        (FeatureFlags.Title, FeatureFlags.All),
    ];

    private static readonly FrozenDictionary<string, Flag> ByName =
        Groups.SelectMany(group => group.Flags).ToFrozenDictionary(flag => flag.Name, StringComparer.Ordinal);

    public static IEnumerable<Flag> All => Groups.SelectMany(group => group.Flags);

    /// <summary>Why a flag may not be given under both of its names; etcd's words (3.6, etcdmain/config.go).</summary>
    public static string BothNames(Flag flag) =>
        $"both --{ExperimentalPrefix}{flag.Name} and --{flag.Name} flags are set. Use only --{flag.Name}";

    public static Flag? Find(string name)
    {
        if (name.StartsWith(ExperimentalPrefix, StringComparison.Ordinal))
        {
            name = name[ExperimentalPrefix.Length..];
        }

        return ByName.GetValueOrDefault(name);
    }

    /// <summary>The flag that was probably meant: at most two edits away.</summary>
    public static Flag? FindSimilar(string name) => All
        .Select(flag => (Flag: flag, Distance: EditDistance.Between(name, flag.Name)))
        .Where(static each => each.Distance <= 2)
        .OrderBy(static each => each.Distance)
        .FirstOrDefault().Flag;

    /// <summary>The environment variables that set a flag; the older one is looked up last.</summary>
    public static IEnumerable<string> EnvironmentNames(Flag flag) =>
        [flag.EnvironmentName, "ETCD_EXPERIMENTAL_" + flag.EnvironmentName["ETCD_".Length..]];
}
