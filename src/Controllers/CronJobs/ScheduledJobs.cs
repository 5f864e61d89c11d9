using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.CronJobs;

/// <summary>The jobs of a CronJob (kubernetes, pkg/controller/cronjob/utils.go).</summary>
internal static class ScheduledJobs
{
    private const string TimeAnnotation = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    /// <summary>The name contains the scheduled minute, so that no time gets two jobs.</summary>
    public static string NameOf(CronJob cron, DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{cron.Metadata.Name}-{time.ToUnixTimeSeconds() / 60}");

    /// <summary>The time that a job was started for; null if somebody else made it.</summary>
    public static DateTimeOffset? TimeOf(CronJob cron, Job job) =>
        DateTimeOffset.TryParse(
            job.Metadata.Annotations?.GetValueOrDefault(TimeAnnotation),
            CultureInfo.InvariantCulture,
            out DateTimeOffset time) && job.Metadata.Name == NameOf(cron, time)
            ? time.ToUniversalTime()
            : null;

    /// <summary>"Complete" or "Failed"; null while it has not finished.</summary>
    public static string? EndOf(Job job) =>
        job.Status.Conditions?.Find(
            static condition => condition is { Type: "Complete" or "Failed", Status: "True" })?.Type;

    /// <param name="cron">With the template.</param>
    /// <param name="time">With the offset of the CronJob's zone.</param>
    public static Write Create(CronJob cron, DateTimeOffset time)
    {
        JobTemplateSpec template = cron.Spec.JobTemplate.Clone();
        string format = time.Offset == TimeSpan.Zero ? "yyyy-MM-dd'T'HH:mm:ss'Z'" : "yyyy-MM-dd'T'HH:mm:sszzz";
        (template.Metadata.Annotations ??= [])[TimeAnnotation] = time.ToString(format, CultureInfo.InvariantCulture);
        var metadata = new ObjectMeta
        {
            Name = NameOf(cron, time),
            Namespace = cron.Metadata.Namespace,
            Labels = template.Metadata.Labels,
            Annotations = template.Metadata.Annotations,
            OwnerReferences = [OwnerReferences.ReferenceTo(cron)],
        };
        return new Write.Create(new Job { Metadata = metadata, Spec = template.Spec })
        {
            Done = PlannedEvent.Normal(cron, "SuccessfulCreate", $"Created job {PlannedEvent.Detail}"),
            Refused = PlannedEvent.Warning(cron, "FailedCreate", $"Error creating job: {PlannedEvent.Detail}"),
        };
    }

    public static Write Delete(CronJob cron, Job job) => new Write.Delete(job)
    {
        Propagation = "Background",
        Done = PlannedEvent.Normal(cron, "SuccessfulDelete", $"Deleted job {PlannedEvent.Detail}"),
        Refused = PlannedEvent.Warning(cron, "FailedDelete", $"Deleted job: {PlannedEvent.Detail}"),
    };

    /// <summary>Deletes the finished jobs beyond the history limits, those that started first.</summary>
    public static IEnumerable<Write> Prune(CronJob cron, IReadOnlyList<Job> jobs) =>
        Beyond(jobs, "Complete", cron.Spec.SuccessfulJobsHistoryLimit)
            .Concat(Beyond(jobs, "Failed", cron.Spec.FailedJobsHistoryLimit)).Select(job => Delete(cron, job));

    private static IEnumerable<Job> Beyond(IReadOnlyList<Job> jobs, string end, int? limit) =>
        jobs.Where(job => EndOf(job) == end && job.Metadata.DeletionTimestamp is null)
            .OrderByDescending(static job => job.Status.StartTime ?? DateTimeOffset.MaxValue)
            .ThenByDescending(static job => job.Metadata.Name, StringComparer.Ordinal).Skip(limit ?? int.MaxValue);
}
