using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// The pods of a job and its counters. Each pod counts exactly once, also if the controller stops between any two
/// writes: a finalizer keeps an ended pod until the status lists its uid, and the uid stays listed until the finalizer
/// is gone; then it moves into the counter (kubernetes, pkg/controller/job: trackJobStatusAndRemoveFinalizers).
/// </summary>
internal sealed class JobPods
{
    public const string Finalizer = "batch.kubernetes.io/job-tracking";

    /// <summary>Uids that a status may list.</summary>
    private const int UncountedMax = 500;

    private readonly Job _job;
    private readonly bool _isFailing;
    private readonly HashSet<string> _listed;
    private readonly SortedSet<int> _stored;

    /// <param name="job">The job with its stored status.</param>
    /// <param name="isFailing">The job has failed, and with it all pods that have not succeeded yet.</param>
    /// <param name="isNamespaceEnding">The job's namespace takes no more pods.</param>
    public JobPods(Job job, IReadOnlyList<Pod> pods, bool isFailing, bool isNamespaceEnding)
    {
        _job = job;
        _isFailing = isFailing;
        All = pods;
        Active = [.. pods.Where(PodStates.IsActive)];
        Terminating =
            [.. pods.Where(static pod => !PodStates.HasEnded(pod) && pod.Metadata.DeletionTimestamp is not null)];
        UncountedTerminatedPods before = job.Status.UncountedTerminatedPods ?? new UncountedTerminatedPods();
        HashSet<string> held = [.. pods.Where(IsHeld).Select(static pod => pod.Metadata.Uid)];
        _listed = [.. before.Succeeded ?? [], .. before.Failed ?? []];
        _stored = CompletionIndexes.Read(job.Status.CompletedIndexes, job.Spec.Completions ?? 0);
        Indexes = [.. _stored, .. NewIndexes()];
        Failures = job.Spec.BackoffLimitPerIndex is not null
            ? new IndexFailures(job, pods, Indexes, isNamespaceEnding)
            : null;
        Pod[] unrecorded =
        [
            .. pods.Where(pod => IsHeld(pod) && !_listed.Contains(pod.Metadata.Uid) && !IsAwaiting(pod))
                .Where(pod => HasFailed(pod) || (pod.Status.Phase == "Succeeded" && !IsIndexed))
                .Take(UncountedMax),
        ];
        Uncounted = new UncountedTerminatedPods
        {
            Succeeded = [.. (before.Succeeded ?? []).Where(held.Contains), .. Uids(unrecorded, hasFailed: false)],
            Failed = [.. (before.Failed ?? []).Where(held.Contains), .. Uids(unrecorded, hasFailed: true)],
        };
        SucceededInStatus = IsIndexed
            ? Indexes.Count
            : job.Status.Succeeded + (before.Succeeded ?? []).Count(uid => !held.Contains(uid));
        FailedInStatus = job.Status.Failed + (before.Failed ?? []).Count(uid => !held.Contains(uid));
    }

    public IReadOnlyList<Pod> All { get; }

    /// <summary>Pods that are neither terminated nor terminating.</summary>
    public IReadOnlyList<Pod> Active { get; }

    /// <summary>The pods that are being deleted, and still run.</summary>
    public IReadOnlyList<Pod> Terminating { get; }

    /// <summary>The uids that the status has to list next.</summary>
    public UncountedTerminatedPods Uncounted { get; }

    /// <summary>The completed indexes; empty if the job has none.</summary>
    public SortedSet<int> Indexes { get; }

    /// <summary>Null if the job's indexes have no limits of their own.</summary>
    public IndexFailures? Failures { get; }

    public int SucceededInStatus { get; }

    public int FailedInStatus { get; }

    public int Succeeded => SucceededInStatus + Uncounted.Succeeded!.Count;

    public int Failed => FailedInStatus + Uncounted.Failed!.Count
        + All.Count(pod => IsAwaiting(pod) && !_listed.Contains(pod.Metadata.Uid) && !IsIgnored(pod));

    /// <summary>The counters include all terminated pods.</summary>
    public bool AreCounted =>
        Uncounted is { Succeeded.Count: 0, Failed.Count: 0 } && Failures is null or { Awaiting.Count: 0 };

    public bool IsIndexed => _job.Spec.CompletionMode == "Indexed";

    /// <summary>Ended pods that the stored status has taken account of.</summary>
    public IEnumerable<Pod> Countable => All.Where(pod =>
        IsHeld(pod) && (HasFailed(pod) || PodStates.HasEnded(pod)) && IsRecorded(pod) && !IsAwaiting(pod));

    /// <summary>Pods that would count, and have neither succeeded nor failed yet.</summary>
    public IEnumerable<Pod> Undecided => All.Where(pod => IsHeld(pod) && !HasFailed(pod) && !PodStates.HasEnded(pod));

    public static bool IsHeld(Pod pod) => pod.Metadata.Finalizers?.Contains(Finalizer) == true;

    /// <summary>Removes the tracking finalizer from a pod that has been counted or need not be.</summary>
    public static Write.Patch Release(Pod pod) => new(pod, $$$"""
        {"metadata":{"uid":"{{{pod.Metadata.Uid}}}","$deleteFromPrimitiveList/finalizers":["{{{Finalizer}}}"]}}
        """)
    {
        Group = pod.Metadata.Uid,
    };

    private bool HasFailed(Pod pod) =>
        PodFailureTimes.HasFailed(_job, pod) || (_isFailing && pod.Status.Phase != "Succeeded");

    private bool IsAwaiting(Pod pod) =>
        Failures?.Awaiting.GetValueOrDefault(CompletionIndexes.Of(pod))?.Metadata.Uid == pod.Metadata.Uid;

    private bool IsRecorded(Pod pod) => _listed.Contains(pod.Metadata.Uid)
        || IsIgnored(pod)
        || (pod.Status.Phase == "Succeeded" && IsIndexed && IsStored(CompletionIndexes.Of(pod)));

    private IEnumerable<string> Uids(Pod[] pods, bool hasFailed) =>
        pods.Where(pod => HasFailed(pod) == hasFailed && !IsIgnored(pod)).Select(static pod => pod.Metadata.Uid);

    private bool IsIgnored(Pod pod) => HasFailed(pod)
        && ((IsIndexed && !Exists(CompletionIndexes.Of(pod)))
            || PodFailureRules.Match(_job.Spec.PodFailurePolicy, pod).Action == PodFailureRules.Ignore);

    private bool Exists(int index) => index >= 0 && index < _job.Spec.Completions;

    /// <summary>A late success is ignored if the pod was already counted as failed while terminating.</summary>
    private IEnumerable<int> NewIndexes() => !IsIndexed ? [] : All
        .Where(pod => IsHeld(pod) && pod.Status.Phase == "Succeeded" && !_listed.Contains(pod.Metadata.Uid))
        .Select(CompletionIndexes.Of).Where(Exists);

    /// <summary>An index that no longer exists need not be in the status.</summary>
    private bool IsStored(int index) => !Exists(index) || _stored.Contains(index);
}
