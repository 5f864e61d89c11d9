using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.FinishedJobs;

/// <summary>Deletes finished jobs by <see cref="FinishedJobPlan"/>.</summary>
internal sealed class FinishedJobController(Watches watches) : IController
{
    private readonly ILister<Job> _jobs = watches.Follow<Job>();

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _jobs.Find(key.Namespace, key.Name) is { } job ? FinishedJobPlan.Of(job, now) : Plan.Nothing;
}
