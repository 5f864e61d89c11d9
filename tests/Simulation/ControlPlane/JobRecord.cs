using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>The history of a job's pods, as the store saw it.</summary>
internal sealed class JobRecord(Job job)
{
    private const string IndexAnnotation = "batch.kubernetes.io/job-completion-index";

    /// <summary>By uid, in the order of their creation.</summary>
    private readonly OrderedDictionary<string, Pod> _pods = new(StringComparer.Ordinal);

    /// <summary>Uids of pods that somebody deleted before they ended: the job may count them either way.</summary>
    private readonly HashSet<string> _deleted = [];

    /// <summary>The job's latest state.</summary>
    public Job Job { get; private set; } = job;

    public bool IsFinished => HasEnded(Job.Status);

    /// <summary>Checks that a job's pod counts never decrease, and that a finished job stays finished.</summary>
    /// <returns>The violation; null if there is none.</returns>
    public string? Observe(Job job)
    {
        JobStatus before = Job.Status;
        Job = job;
        if (job.Status.Conditions?.Exists(static condition => condition.Type == "FailureTarget") == true)
        {
            // A job that fails counts the pods that it sees running as failed, however they end.
            _deleted.UnionWith((job.Status.UncountedTerminatedPods?.Failed ?? [])
                .Where(uid => _pods.GetValueOrDefault(uid)?.Status.Phase != "Failed"));
        }

        return (HasEnded(before) && !IsFinished) || TotalsOf(before).Zip(TotalsOf(job.Status)).Any(static total =>
            total.First > total.Second)
            ? $"{job.Metadata.Name} takes back what it has counted"
            : null;
    }

    /// <inheritdoc cref="Observe(Job)"/>
    public string? Observe(Pod pod)
    {
        string name = $"{Job.Metadata.Name}: {pod.Metadata.Name}";
        string? fault = !_pods.ContainsKey(pod.Metadata.Uid) && IsFinished ? $"{name} begins after the end" : null;
        _pods[pod.Metadata.Uid] = pod;
        if (pod.Metadata.DeletionTimestamp is not null && !HasEnded(pod))
        {
            _deleted.Add(pod.Metadata.Uid);
        }

        Pod[] active = [.. _pods.Values.Where(static pod => !HasEnded(pod) && pod.Metadata.DeletionTimestamp is null)];
        bool isTwice = IsIndexed && active.Select(IndexOf).Distinct().Count() < active.Length;
        return fault
            ?? (active.Length > Job.Spec.Parallelism ? $"{name} is one of {active.Length} at the same time" : null)
            ?? (isTwice ? $"{name} has the index of another" : null);
    }

    /// <summary>The pod is gone, but its outcome still counts.</summary>
    public void Forget(Pod pod)
    {
        if (!HasEnded(pod))
        {
            _deleted.Add(pod.Metadata.Uid);
            pod.Metadata.DeletionTimestamp ??= DateTimeOffset.MaxValue;
        }
    }

    /// <summary>Each pod counts once: those with a known outcome must be in the totals, the others may be.</summary>
    public string? FindMiscount()
    {
        JobStatus status = Job.Status;
        (int least, int most) = Range("Succeeded");
        (int leastFailed, int mostFailed) = Range("Failed");
        return !IsFinished ? $"{Job.Metadata.Name} did not end"
            : status.Succeeded < least || status.Succeeded > most
                ? $"{Job.Metadata.Name} counts {status.Succeeded} successes of {least} to {most}"
            : status.Failed < leastFailed || status.Failed > mostFailed
                ? $"{Job.Metadata.Name} counts {status.Failed} failures of {leastFailed} to {mostFailed}"
            : null;
    }

    private bool IsIndexed => Job.Spec.CompletionMode == "Indexed";

    private static bool HasEnded(JobStatus status) => status.Conditions?.Exists(
        static condition => condition is { Type: "Complete" or "Failed", Status: "True" }) == true;

    /// <summary>The totals of successes and failures.</summary>
    private static int[] TotalsOf(JobStatus status) =>
    [
        status.Succeeded + (status.UncountedTerminatedPods?.Succeeded?.Count ?? 0),
        status.Failed + (status.UncountedTerminatedPods?.Failed?.Count ?? 0),
    ];

    private static bool HasEnded(Pod pod) => pod.Status.Phase is "Succeeded" or "Failed";

    private static string IndexOf(Pod pod) => pod.Metadata.Annotations?.GetValueOrDefault(IndexAnnotation) ?? "";

    private (int Least, int Most) Range(string phase)
    {
        Pod[] clear = [.. _pods.Values.Where(pod => pod.Status.Phase == phase && !_deleted.Contains(pod.Metadata.Uid))];
        Pod[] possible = [.. clear, .. _pods.Values.Where(pod => _deleted.Contains(pod.Metadata.Uid))];
        return IsIndexed && phase == "Succeeded"
            ? (clear.Select(IndexOf).Distinct().Count(), possible.Select(IndexOf).Distinct().Count())
            : (clear.Length, possible.Length);
    }
}
