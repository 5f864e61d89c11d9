using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Jobs;

/// <summary>Reconciles jobs by <see cref="JobPlan"/>.</summary>
internal sealed class JobController : IController
{
    private const string HeldIndex = "job";

    private readonly ILister<Job> _jobs;
    private readonly Children<Job, Pod> _pods;
    private readonly ILister<Pod> _held;
    private readonly ILister<Namespace> _namespaces;

    public JobController(Watches watches)
    {
        _jobs = watches.Follow<Job>(static job => [ObjectKey.Of(job), OrphansIn(job.Metadata.Namespace)]);
        _pods = watches.FollowChildren<Job, Pod>(_jobs, static job => job.Spec.Selector);
        _held = watches.ReadBy<Pod>(HeldIndex, static pod => JobsHolding(pod).Select(static job => job.ToString()));
        // A job that is deleted without its pods leaves them behind, perhaps while no controller runs.
        watches.Follow<Pod>(static pod => OwnerReferences.ControllerOf(pod) is null ? JobsHolding(pod) : []);
        _namespaces = watches.Follow<Namespace>(ns =>
            IsEnding(ns) ? _jobs.List(ns.Metadata.Name).Select(ObjectKey.Of) : []);
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        IReadOnlyList<Pod> held = _held.ByIndex(HeldIndex, key.ToString());
        if (key == OrphansIn(key.Namespace))
        {
            return JobPlan.Release(held.Where(pod => !_jobs.List(key.Namespace).Any(job => WillAdopt(job, pod))));
        }

        Job? job = _jobs.Find(key.Namespace, key.Name);
        Pod[] left = [.. held.Where(pod => job is null || !OwnerReferences.IsControlledBy(pod, job))];
        return left.Length > 0 ? JobPlan.Release(left)
            : job is null || !IsOurs(job) ? Plan.Nothing
            : JobPlan.Of(job, _pods.WithOrphans(job), now, IsEnding(_namespaces.Find("", key.Namespace))) with
            {
                Size = _pods.CountOf(job),
            };
    }

    /// <summary>The key for the pods without a controller. No job has an empty name.</summary>
    private static ObjectKey OrphansIn(string ns) => new(ns, "");

    private static bool IsEnding(Namespace? ns) => ns?.Metadata.DeletionTimestamp is not null;

    private static bool IsOurs(Job job) => job.Spec.ManagedBy is null or "kubernetes.io/job-controller";

    private static bool WillAdopt(Job job, Pod pod) =>
        IsOurs(job) && !JobProgress.IsFinished(job.Status) && job.Metadata.DeletionTimestamp is null
        && pod.Metadata.DeletionTimestamp is null && LabelSelectors.Matches(job.Spec.Selector, pod.Metadata.Labels);

    /// <summary>
    /// Indexes pods with the finalizer by the name of their job, which may be gone. Labels are unreliable: users remove
    /// them, and adopted pods never had them.
    /// </summary>
    private static IEnumerable<ObjectKey> JobsHolding(Pod pod) => !JobPods.IsHeld(pod) ? []
        : OwnerReferences.ControllerOf(pod) switch
        {
            null => [OrphansIn(pod.Metadata.Namespace)],
            { Kind: "Job", ApiVersion: "batch/v1" } job => [new ObjectKey(pod.Metadata.Namespace, job.Name)],
            _ => [],
        };
}
