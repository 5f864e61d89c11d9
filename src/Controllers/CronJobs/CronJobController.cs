using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.CronJobs;

/// <summary>Reconciles CronJobs by <see cref="CronJobPlan"/>.</summary>
internal sealed class CronJobController : IController
{
    private readonly ILister<CronJob> _crons;
    private readonly ILister<Job> _allJobs;
    private readonly Children<CronJob, Job> _jobs;
    private readonly TimeProvider _time;

    public CronJobController(Watches watches, TimeProvider time)
    {
        _time = time;
        _crons = watches.Follow<CronJob>();
        _allJobs = watches.Read<Job>().Lister;
        _jobs = watches.FollowChildren<CronJob, Job>(_crons, selectorOf: null);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _crons.Find(key.Namespace, key.Name) is { } cron
            ? CronJobPlan.Of(
                cron, [.. _jobs.Of(cron)], name => _allJobs.Find(key.Namespace, name), _time.LocalTimeZone, now)
            : Plan.Nothing;
}
