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
            return held.Count == 0 ? Plan.Nothing : ReleaseOrphans(key.Namespace, held);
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

    private static bool Adopts(Job job) => IsOurs(job) && !JobProgress.IsFinished(job.Status)
        && job is { Metadata.DeletionTimestamp: null, Spec.Selector: not null };

    private Plan ReleaseOrphans(string ns, IReadOnlyList<Pod> orphans)
    {
        // The selectors that the handlers keep may lack a new job, which would then not count its pods.
        var adopters = new SelectorMap<string>();
        IReadOnlyList<Job> jobs = _jobs.List(ns);
        foreach (Job job in jobs.Where(Adopts))
        {
            adopters.Set(job.Metadata.Name, ns, LabelSelectors.Read(job.Spec.Selector!));
        }

        Plan plan = JobPlan.Release(orphans.Where(
            pod => pod.Metadata.DeletionTimestamp is not null || adopters.Find(ns, pod.Metadata.Labels).Count == 0));
        return plan with { Size = jobs.Count + orphans.Count };
    }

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
