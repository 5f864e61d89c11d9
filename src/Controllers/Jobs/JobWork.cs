using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// Which pods a job creates or deletes next (kubernetes, pkg/controller/job/job_controller.go: manageJob).
/// </summary>
internal static class JobWork
{
    private const int ChangesMax = 500;

    /// <param name="job">Not decided yet.</param>
    /// <returns>The writes, and when more may follow.</returns>
    public static (IEnumerable<Write> Writes, TimeSpan? Again) Next(Job job, JobPods pods, Moment now)
    {
        int wanted = WantedActive(job, pods);
        Pod[] surplus = [.. Surplus(job, pods, wanted, now).Take(ChangesMax)];
        if (surplus.Length > 0)
        {
            // These pods have not failed, so nobody has to count them.
            return (
                [
                    .. surplus.Where(JobPods.IsHeld).Select(JobPods.Release),
                    .. surplus.Select(pod => PodWrites.Delete(job, pod)),
                ],
                null);
        }

        int missing = wanted - pods.Active.Count - (PodFailureTimes.WaitsForEnds(job) ? pods.Terminating.Count : 0);
        return missing > 0 ? StartPods(job, pods, Math.Min(missing, ChangesMax), now) : ([], null);
    }

    private static int WantedActive(Job job, JobPods pods)
    {
        int parallel = job.Spec.Parallelism ?? 1;
        return job.Spec.Suspend == true ? 0
            : job.Spec.Completions is { } completions ? Math.Clamp(completions - pods.Succeeded, 0, parallel)
            // One success is enough: no pod begins after it.
            : pods.Succeeded > 0 ? pods.Active.Count
            : parallel;
    }

    /// <summary>Pods whose index is done, gone or taken by another go in any case.</summary>
    private static IEnumerable<Pod> Surplus(Job job, JobPods pods, int wanted, Moment now)
    {
        HashSet<int> seen = [.. pods.Indexes];
        Pod[] useless = !pods.IsIndexed ? [] :
        [
            .. pods.Active.OrderBy(static pod => pod.Metadata.CreationTimestamp)
                .Where(pod => CompletionIndexes.Of(pod) is var index
                    && (index < 0 || index >= job.Spec.Completions || !seen.Add(index))),
        ];
        Pod[] useful = [.. pods.Active.Except(useless)];
        return useless.Concat(
            DeletionOrder.Sort(useful, pods.Active, now).Take(Math.Max(0, useful.Length - wanted)));
    }

    /// <summary>After failures, the backoff applies to the whole job or to each index separately.</summary>
    private static (IEnumerable<Write> Writes, TimeSpan? Again) StartPods(
        Job job, JobPods pods, int count, Moment now)
    {
        TimeSpan delay = pods.Failures is null ? JobBackoff.Remaining(pods.All, now) : TimeSpan.Zero;
        (int? Index, TimeSpan Pause)[] next =
        [
            .. IndexesFor(job, pods, count).Select(index =>
                (index, pods.Failures is { } failures ? failures.DelayBefore(index!.Value, now) : delay)),
        ];
        return (
            next.Where(static entry => entry.Pause == TimeSpan.Zero).Select(entry =>
                PodWrites.Create(job, JobPodTemplate.Create(job, entry.Index, pods.Failures))),
            next.Where(static entry => entry.Pause > TimeSpan.Zero).Min(static entry => (TimeSpan?)entry.Pause));
    }

    private static IEnumerable<int?> IndexesFor(Job job, JobPods pods, int count)
    {
        if (!pods.IsIndexed)
        {
            return Enumerable.Repeat<int?>(null, count);
        }

        HashSet<int> taken =
        [
            .. pods.Indexes, .. pods.Failures?.Failed ?? [],
            .. pods.Active.Concat(PodFailureTimes.WaitsForEnds(job) ? pods.Terminating : [])
                .Select(CompletionIndexes.Of),
        ];
        return Enumerable.Range(0, job.Spec.Completions ?? 0).Where(index => !taken.Contains(index)).Take(count)
            .Select(static index => (int?)index);
    }
}
