using System.Collections.ObjectModel;
using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>Who the members of a cluster are, and which of them this program is.</summary>
public sealed record ClusterStoreOptions
{
    /// <summary>This member's name, which is one of <see cref="Members"/>.</summary>
    public string Name { get; init; } = "";

    /// <summary>This member's directory. It is created if it does not exist, and no other member uses it.</summary>
    public required string Directory { get; init; }

    /// <summary>
    /// The addresses at which the members reach each other, by name: <c>http://10.0.0.1:2380</c>. All members are
    /// started with the same ones. Three survive the loss of one, five that of two. They apply only when a cluster is
    /// formed: afterwards <see cref="ClusterStore.AddMemberAsync"/> admits others.
    /// </summary>
    public IReadOnlyDictionary<string, Uri> Members { get; init; } = ReadOnlyDictionary<string, Uri>.Empty;

    /// <summary>
    /// Replicas that form the cluster by themselves, instead of <see cref="Name"/> and <see cref="Members"/>.
    /// </summary>
    public ClusterReplicas? Replicas { get; init; }

    /// <summary>
    /// Where this member listens, if that is not its own address in <see cref="Members"/>. An address that names a host
    /// needs it: <c>http://[::]:2380</c> listens on all networks, as replicas with host names do by default.
    /// </summary>
    public Uri? Listen { get; init; }

    /// <summary>Where clients of etcd are served, such as <c>etcdctl</c>; null for nowhere.</summary>
    public Uri? Clients { get; init; }

    /// <summary>For addresses that begin with <c>https</c>: how members prove who they are.</summary>
    public ClusterCertificates? Certificates { get; init; }

    /// <summary>
    /// Whether the member only joins an existing cluster, after <see cref="ClusterStore.AddMemberAsync"/>. Without this
    /// it joins too, but forms a new cluster if no other member responds.
    /// </summary>
    public bool IsJoining { get; init; }

    /// <summary>
    /// Whether a member that has lost its log or its whole directory is replaced by a new one at its next start, if a
    /// majority of the others runs. Otherwise that start fails.
    /// </summary>
    public bool ReplacesMembers { get; init; } = true;

    /// <summary>
    /// How long earlier revisions stay readable at least; null for ever, in which case they take space until somebody
    /// calls <see cref="IKeelsonStore.CompactAsync"/>.
    /// </summary>
    public TimeSpan? HistoryRetention { get; init; }

    /// <summary>
    /// The size of data and revision history from which this member refuses to store more, for the program and for
    /// <see cref="Clients"/>; null for no limit but the disk. Writes go on once there is less again.
    /// </summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The settings of the connection string that <see cref="Store"/> was made from.</summary>
    internal IReadOnlyDictionary<StoreSetting, string>? Settings { get; init; }

    /// <summary>The retention if nothing has chosen one.</summary>
    internal TimeSpan? DefaultRetention { get; init; }

    /// <summary>
    /// Sizes and limits, which should be the same on all members. A failure calls <see cref="StoreOptions.Failed"/>
    /// only if that is set.
    /// </summary>
    public StoreOptions Store { get; init; } = new();

    /// <summary>Creates the member's logger; null for no logs.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }
}
