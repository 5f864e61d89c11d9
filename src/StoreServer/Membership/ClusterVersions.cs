using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The version that a cluster agrees on: the lowest minor version of its members, so that none is sent a request that
/// it does not support (etcd 3.6, etcdserver/version/monitor.go: decideClusterVersion).
/// </summary>
internal static class ClusterVersions
{
    /// <param name="versions">The versions of all members; null for one that has not published its own.</param>
    public static string Decide(IEnumerable<string?> versions)
    {
        Version lowest = versions.Select(static text => DowngradeRules.Read(text ?? EtcdVersion.Cluster))
            .OfType<Version>().DefaultIfEmpty(DowngradeRules.Read(EtcdVersion.Cluster)!).Min()!;
        return $"{lowest}.0";
    }
}
