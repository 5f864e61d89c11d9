using Keelson.EtcdServer.Flags;

namespace Keelson.Tools.Settings;

/// <summary>
/// Says what an unknown key of the configuration file may have meant. No hint is better than a wrong one.
/// </summary>
internal static class KeyHints
{
    /// <summary>More edits would lead to a key with another meaning, as from cluster-init to cluster-cidr.</summary>
    private const int EditsMax = 2;

    private const int LettersPerEdit = 4;

    /// <summary>
    /// The keys of k3s's config.yaml (its documentation, cli/server) for which there is one with that job.
    /// </summary>
    private static readonly Dictionary<string, string> OfK3s = new(StringComparer.Ordinal)
    {
        ["node-name"] = "hostname-override",
        ["node-taint"] = "register-with-taints",
        ["service-cidr"] = "service-cluster-ip-range",
        ["https-listen-port"] = "api-port",
        ["datastore-endpoint"] = "store-endpoints",
        ["datastore-cafile"] = "etcd-cafile",
        ["datastore-certfile"] = "etcd-certfile",
        ["datastore-keyfile"] = "etcd-keyfile",
        ["etcd-snapshot-retention"] = "backup-keep",
        ["etcd-snapshot-dir"] = "backup-dir",
        ["etcd-snapshot-schedule-cron"] = "backup-interval",
        ["etcd-s3-bucket"] = "backup-s3-url",
        ["etcd-s3-endpoint"] = "backup-s3-endpoint",
        ["etcd-s3-bucket-lookup-type"] = "backup-s3-addressing-style",
        ["etcd-s3-region"] = "backup-s3-region",
    };

    /// <param name="known">The keys that this machine takes.</param>
    /// <returns>Null if none is likely.</returns>
    public static string? Find(string key, string[] known)
    {
        if (OfK3s.TryGetValue(key, out string? same))
        {
            return known.Contains(same) ? same : null;
        }

        string plain = Plain(key);
        int edits = Math.Min(EditsMax, plain.Length / LettersPerEdit);
        string? nearest = known.MinBy(name => EditDistance.Between(Plain(name), plain));
        return nearest is not null && EditDistance.Between(Plain(nearest), plain) <= edits ? nearest : null;
    }

    /// <summary>maxPods, max_pods and max-pods are one word.</summary>
    private static string Plain(string key) => string.Concat(key.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();
}
