using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Simulation.World;

namespace Keelson.Simulation.ControlPlane;

/// <summary>The latest changes to pods, their owners, nodes and leaders, for diagnosing a failed run.</summary>
internal sealed class ChangeJournal(TimeProvider time)
{
    private const int LinesMax = 200;

    private readonly Queue<string> _lines = new();
    private readonly TraceHash _trace = new();

    public long Changes { get; private set; }

    /// <summary>Writes other than heartbeats (leases and nodes), which never stop.</summary>
    public long WritesWithCause { get; private set; }

    /// <summary>A hash of the times and keys of all changes.</summary>
    public ulong Trace => _trace.Value;

    public void Add(ObjectChange change)
    {
        Changes++;
        WritesWithCause += change.Resource is "leases" or "minions" ? 0 : 1;
        _trace.Fold(time.GetTimestamp());
        _trace.Fold(change.Key);
        if (Describe(change) is { } text)
        {
            Note($"{change.Key["/registry/".Length..]}: {text}");
        }
    }

    public void Note(string text)
    {
        _lines.Enqueue($"{time.GetUtcNow():HH:mm:ss.fff} {text}");
        if (_lines.Count > LinesMax)
        {
            _lines.Dequeue();
        }
    }

    public override string ToString() => string.Join('\n', _lines);

    private static string? Describe(ObjectChange change) => change switch
    {
        { Before: not null, IsDelete: true } => "deleted",
        { After: Pod pod } => Describe(pod),
        { Before: Node before, After: Node node } when Describe(before) != Describe(node) => Describe(node),
        { Before: Lease before, After: Lease lease } when before.Spec.HolderIdentity != lease.Spec.HolderIdentity =>
            $"held by {lease.Spec.HolderIdentity}",
        { After: ReplicaSet set } => Describe(set),
        { After: Job job } => Describe(job),
        { After: PersistentVolume volume } => $"{volume.Status.Phase}, for \"{volume.Spec.ClaimRef?.Name}\"",
        { After: PersistentVolumeClaim claim } => $"{claim.Status.Phase}, has \"{claim.Spec.VolumeName}\""
            + (claim.Metadata.DeletionTimestamp is null ? "" : ", ends"),
        { Resource: "namespaces" } => change.IsDelete ? "gone" : "changed",
        _ => null,
    };

    private static string Describe(Pod pod) =>
        $"{pod.Spec.Containers![0].Image} {pod.Status.Phase}, on \"{pod.Spec.NodeName}\""
        + (pod.Metadata.DeletionTimestamp is null ? "" : ", ends");

    private static string Describe(Node node) =>
        $"ready: {node.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.Status}; "
        + string.Join(' ', node.Spec.Taints?.Select(static taint => $"{taint.Key}:{taint.Effect}") ?? []);

    private static string Describe(Job job) =>
        $"wants {job.Spec.Completions}, {job.Spec.Parallelism} at a time: {job.Status.Active} active, "
        + $"{job.Status.Succeeded} succeeded, {job.Status.Failed} failed; "
        + string.Join(' ', job.Status.Conditions?.Select(static condition => condition.Type) ?? []);

    private static string Describe(ReplicaSet set) =>
        $"{set.Spec.Template.Spec.Containers![0].Image} wants {set.Spec.Replicas}, has {set.Status.Replicas}, "
        + $"{set.Status.AvailableReplicas} available; generation {set.Metadata.Generation}, "
        + $"seen {set.Status.ObservedGeneration}";
}
