using Keelson.Client.Events;
using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.CronJobs;

/// <summary>Computes a CronJob's status from its jobs (kubernetes, pkg/controller/cronjob: syncCronJob).</summary>
internal static class CronJobProgress
{
    /// <param name="cron">The CronJob with its present status.</param>
    /// <param name="find">Any job in its namespace, by name.</param>
    /// <param name="events">Receives the events.</param>
    public static CronJobStatus Of(
        CronJob cron, IReadOnlyList<Job> jobs, Func<string, Job?> find, List<PlannedEvent> events)
    {
        CronJobStatus status = cron.Status.Clone();
        List<ObjectReference> active = status.Active ?? [];
        foreach (Job job in jobs)
        {
            string name = job.Metadata.Name;
            bool isListed = active.Exists(reference => reference.Uid == job.Metadata.Uid);
            // A job has its uid only after the plan that made it, so it is listed by the next one.
            DateTimeOffset? time = isListed ? null : ScheduledJobs.TimeOf(cron, job);
            bool isNew = time is not null && !(time < cron.Status.LastScheduleTime);
            if (isNew)
            {
                status.LastScheduleTime = Later(status.LastScheduleTime, time);
            }

            string? end = ScheduledJobs.EndOf(job);
            if (end is null && isNew)
            {
                active.Add(EventRecorder.ReferenceTo(job));
            }
            else if (end is null && !isListed)
            {
                events.Add(PlannedEvent.Warning(
                    cron, "UnexpectedJob", $"Saw a job that the controller did not create or forgot: {name}"));
            }
            else if (end is not null && isListed)
            {
                active.RemoveAll(reference => reference.Uid == job.Metadata.Uid);
                events.Add(
                    PlannedEvent.Normal(cron, "SawCompletedJob", $"Saw completed job: {name}, condition: {end}"));
            }

            status.LastSuccessfulTime =
                Later(status.LastSuccessfulTime, end == "Complete" ? job.Status.CompletionTime : null);
        }

        foreach (ObjectReference gone in active.FindAll(
            reference => find(reference.Name)?.Metadata.Uid != reference.Uid))
        {
            active.Remove(gone);
            events.Add(PlannedEvent.Normal(cron, "MissingJob", $"Active job went missing: {gone.Name}"));
        }

        status.Active = active.Count > 0 ? active : null;
        return status;
    }

    private static DateTimeOffset? Later(DateTimeOffset? one, DateTimeOffset? other) =>
        one is null || other > one ? other : one;
}
