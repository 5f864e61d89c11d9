using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>The rows at one moment, as their own objects describe them, and the ways from one to another.</summary>
internal sealed class KnownObjects(ClusterFacts facts, IReadOnlyDictionary<string, ObjectRow> rows, DateTimeOffset now)
{
    /// <summary>What is younger has had no time to settle, and is no problem yet.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private readonly ILookup<string?, ObjectRow> _byOwner = rows.Values.ToLookup(static row => row.Owner);

    private readonly ILookup<string, ObjectRow> _byNamespace =
        rows.Values.Where(static row => row.Containers is not null).ToLookup(static row => row.Namespace);

    public ClusterFacts Facts => facts;

    public DateTimeOffset Now => now;

    public IEnumerable<ObjectRow> All => rows.Values;

    public ObjectRow? Find(string? id) => id is null ? null : rows.GetValueOrDefault(id);

    public IEnumerable<ObjectRow> OwnedBy(ObjectRow row, string kind) =>
        _byOwner[row.Id].Where(owned => owned.Kind == kind);

    /// <summary>A ReplicaSet that a Deployment has adopted does not name it in its pods.</summary>
    public IEnumerable<ObjectRow> PodsOf(ObjectRow row) =>
        OwnedBy(row, "ReplicaSet").Prepend(row).SelectMany(owner => OwnedBy(owner, "Pod"));

    /// <summary>Its pods and workloads.</summary>
    public IEnumerable<ObjectRow> In(string space) => _byNamespace[space];

    /// <summary>The newest first, without those of an earlier object of this name.</summary>
    public IEnumerable<ObjectRow> WarningsOf(ObjectRow row) => OwnedBy(row, "Event")
        .Where(warning => !(warning.State.Since < row.Created)).OrderByDescending(static each => each.State.Since);

    public string? LastWarningOf(ObjectRow row) => WarningsOf(row).FirstOrDefault()?.State.Why;

    public bool IsOnDeadNode(ObjectRow row) =>
        row.Pod is { } pod && Find(ObjectRow.IdOf("Node", "", pod.Node))?.State.Status == "NotReady";

    public bool IsRecent(DateTimeOffset? time) => now - time < Settling;
}
