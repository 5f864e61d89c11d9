using Keelson.Controllers.Plans;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.CronJobs;

/// <summary>
/// Starts a job for a CronJob's most recent scheduled time (kubernetes, pkg/controller/cronjob). Unlike durations in
/// other plans, schedules follow the wall clock.
/// </summary>
internal sealed class CronJobPlan
{
    private const int MissedTimesMax = 100;

    /// <summary>Timers do not notice when the wall clock is set or the machine sleeps.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(5);

    private readonly CronJob _cron;
    private readonly Func<string, Job?> _find;
    private readonly DateTimeOffset _now;
    private readonly List<PlannedEvent> _events = [];
    private readonly List<Write> _writes = [];
    private readonly CronJobStatus _status;

    private CronJobPlan(CronJob cron, IReadOnlyList<Job> jobs, Func<string, Job?> find, DateTimeOffset now)
    {
        (_cron, _find, _now) = (cron, find, now);
        _status = CronJobProgress.Of(cron, jobs, find, _events);
    }

    /// <param name="find">Any job in its namespace, by name.</param>
    /// <param name="local">The zone of a CronJob that names none.</param>
    public static Plan Of(
        CronJob cron, IReadOnlyList<Job> jobs, Func<string, Job?> find, TimeZoneInfo local, DateTimeOffset now)
    {
        var plan = new CronJobPlan(cron, jobs, find, now);
        Write[] cleanup = [.. plan.WriteStatus(), .. ScheduledJobs.Prune(cron, jobs)];
        TimeSpan? again = cron.Metadata.DeletionTimestamp is null ? plan.Follow(local) : null;
        return new Plan
        {
            Writes = [.. plan._writes, .. plan.WriteStatus(), .. ScheduledJobs.Prune(cron, jobs)],
            Events = plan._events,
            RequeueAfter = again > DelayMax ? DelayMax : again,
            // Old jobs may be the reason why a quota refuses the new one.
            WhenRefused = plan._writes.Count > 0 ? _ => new Plan { Writes = cleanup } : null,
        };
    }

    /// <returns>How long it is until the next time; null if none comes.</returns>
    private TimeSpan? Follow(TimeZoneInfo local)
    {
        TimeZoneInfo? zone = null;
        if (_cron.Spec.TimeZone is { } name && !TimeZoneInfo.TryFindSystemTimeZoneById(name, out zone))
        {
            Warn("UnknownTimeZone", $"invalid timeZone: \"{name}\": unknown time zone {name}");
            return null;
        }

        if (_cron.Spec.Suspend == true || Read(zone ?? local) is not { } schedule)
        {
            return null;
        }

        DateTimeOffset since = _status.LastScheduleTime ?? _cron.Metadata.CreationTimestamp ?? _now;
        if (schedule.Next(schedule.Last(since, _now) ?? since) is not { } next)
        {
            Warn("InvalidSchedule", $"invalid schedule: {_cron.Spec.Schedule} : "
                + "time difference between two schedules is less than 1 second");
            return null;
        }

        if (_cron.Spec.StartingDeadlineSeconds is { } deadline && deadline < (_now - since).TotalSeconds)
        {
            since = _now.AddSeconds(-deadline);
        }

        if (schedule.Last(since, _now) is { } due && schedule.Next(since) is { } first)
        {
            // An estimate, by the first interval.
            if ((_now - first) / (schedule.Next(first) - first) >= MissedTimesMax)
            {
                Warn("TooManyMissedTimes", "too many missed start times. "
                    + "Set or decrease .spec.startingDeadlineSeconds or check clock skew");
            }

            Start(TimeZoneInfo.ConvertTime(due, zone ?? TimeZoneInfo.Utc));
        }

        return next - _now + TimeSpan.FromMilliseconds(100);
    }

    private Schedule? Read(TimeZoneInfo zone)
    {
        string text = _cron.Spec.Schedule;
        if (text.Contains("TZ", StringComparison.Ordinal))
        {
            Warn("UnsupportedSchedule", $"CRON_TZ or TZ used in schedule \"{text}\" is not officially supported, see "
                + "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details");
        }

        try
        {
            return Schedule.Read(text, zone);
        }
        catch (FormatException error)
        {
            Warn("UnparseableSchedule", $"unparseable schedule: \"{text}\" : {error.Message}");
            return null;
        }
    }

    private void Start(DateTimeOffset due)
    {
        if (_find(ScheduledJobs.NameOf(_cron, due)) is not null)
        {
            return;
        }

        if (_status.Active is not null && _cron.Spec.ConcurrencyPolicy == "Forbid")
        {
            _events.Add(PlannedEvent.Normal(
                _cron,
                "JobAlreadyActive",
                "Not starting job because prior execution is running and concurrency policy is Forbid"));
            return;
        }

        if (_status.Active is { } active && _cron.Spec.ConcurrencyPolicy == "Replace")
        {
            _writes.AddRange(
                active.Select(reference => _find(reference.Name)).OfType<Job>()
                    .Select(job => ScheduledJobs.Delete(_cron, job)));
            _status.Active = null;
        }

        _writes.Add(ScheduledJobs.Create(_cron, due));
        _status.LastScheduleTime = due.ToUniversalTime();
    }

    private IEnumerable<Write> WriteStatus() => _status.DeepEquals(_cron.Status)
        ? []
        :
        [
            new Write.UpdateStatus(
                new CronJob { Metadata = _cron.Metadata, Spec = _cron.Spec, Status = _status.Clone() }),
        ];

    private void Warn(string reason, string message) => _events.Add(PlannedEvent.Warning(_cron, reason, message));
}
