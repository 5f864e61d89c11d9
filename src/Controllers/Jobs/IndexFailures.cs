using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// The failures of indexes that have a limit of their own. Each pod says how many failed before it, so a failed pod has
/// to stay until its replacement has taken over the number (kubernetes, pkg/controller/job/indexed_job_utils.go).
/// </summary>
internal sealed class IndexFailures
{
    public const string Annotation = "batch.kubernetes.io/job-index-failure-count";
    public const string IgnoredAnnotation = "batch.kubernetes.io/job-index-ignored-failure-count";

    private readonly Job _job;

    /// <param name="job">With a limit for each index.</param>
    /// <param name="isNamespaceEnding">The job's namespace takes no more pods.</param>
    public IndexFailures(Job job, IReadOnlyList<Pod> pods, SortedSet<int> succeeded, bool isNamespaceEnding)
    {
        _job = job;
        int count = job.Spec.Completions ?? 0;
        ILookup<int, Pod> failed = pods.Where(pod => JobPods.IsHeld(pod) && PodFailureTimes.HasFailed(job, pod))
            .ToLookup(CompletionIndexes.Of);
        Failed = CompletionIndexes.Read(job.Status.FailedIndexes ?? "", count);
        // Pods terminated after the job's outcome is decided do not count against their indexes.
        bool isDecided = JobOutcome.Known(job.Status) is not null;
        Failed.UnionWith(failed.Where(index => !isDecided && index.Key >= 0 && index.Key < count && index.Any(IsLast))
            .Select(static index => index.Key));
        Failed.ExceptWith(succeeded);
        HashSet<int> settled =
        [
            .. Failed, .. succeeded, .. pods.Where(Pods.PodStates.IsActive).Select(CompletionIndexes.Of),
        ];
        // A job that is decided replaces no pods. Nor does one in a deleted namespace, whose pods go before its jobs.
        bool isOpen = job.Metadata.DeletionTimestamp is null && !isDecided && !isNamespaceEnding;
        Awaiting = failed.Where(index => isOpen && index.Key >= 0 && index.Key < count && !settled.Contains(index.Key))
            .ToDictionary(static index => index.Key, LastOf);
    }

    /// <summary>Indexes that have failed for good.</summary>
    public SortedSet<int> Failed { get; }

    /// <summary>The last failed pods of indexes whose next pods do not exist yet.</summary>
    public IReadOnlyDictionary<int, Pod> Awaiting { get; }

    /// <summary>How long the index's next pod has to wait.</summary>
    public TimeSpan DelayBefore(int index, Moment now) =>
        Awaiting.TryGetValue(index, out Pod? last)
            ? JobBackoff.Remaining(TotalOf(last) + 1, PodFailureTimes.TimeOf(last), now)
            : TimeSpan.Zero;

    /// <summary>Writes the numbers into the index's next pod.</summary>
    public void Annotate(int index, Dictionary<string, string> annotations)
    {
        Pod? last = Awaiting.GetValueOrDefault(index);
        bool isIgnored = last is not null && ActionFor(last) == PodFailureRules.Ignore;
        int counted = last is null ? 0 : Read(last, Annotation) + (isIgnored ? 0 : 1);
        int ignored = last is null ? 0 : Read(last, IgnoredAnnotation) + (isIgnored ? 1 : 0);
        annotations[Annotation] = counted.ToString(CultureInfo.InvariantCulture);
        if (ignored > 0)
        {
            annotations[IgnoredAnnotation] = ignored.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Whether this pod's failure fails its index for good.</summary>
    private bool IsLast(Pod pod) => ActionFor(pod) switch
    {
        PodFailureRules.FailIndex => true,
        PodFailureRules.Ignore => false,
        _ => Read(pod, Annotation) >= _job.Spec.BackoffLimitPerIndex,
    };

    private string ActionFor(Pod pod) => PodFailureRules.Match(_job.Spec.PodFailurePolicy, pod).Action;

    private static Pod LastOf(IEnumerable<Pod> pods) =>
        pods.MaxBy(static pod => (TotalOf(pod), PodFailureTimes.TimeOf(pod)))!;

    private static int TotalOf(Pod pod) => Read(pod, Annotation) + Read(pod, IgnoredAnnotation);

    /// <summary>Users can change annotations; a value that is not a number counts as zero.</summary>
    private static int Read(Pod pod, string annotation) => int.TryParse(
        pod.Metadata.Annotations?.GetValueOrDefault(annotation), NumberStyles.None, CultureInfo.InvariantCulture,
        out int count) ? count : 0;
}
