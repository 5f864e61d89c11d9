using Keelson.Objects.Schedules;

namespace Keelson.Controllers.CronJobs;

/// <summary>The times at which a CronJob is due, as github.com/robfig/cron/v3 finds them for Kubernetes.</summary>
internal abstract record Schedule
{
    /// <param name="text">As in a CronJob.</param>
    /// <param name="zone">Counts unless the text names one.</param>
    /// <exception cref="FormatException">The text is no schedule.</exception>
    public static Schedule Read(string text, TimeZoneInfo zone)
    {
        var read = ScheduleText.Read(text);
        TimeZoneInfo? named = null;
        return read.Zone is { } name && !TimeZoneInfo.TryFindSystemTimeZoneById(name, out named)
            ? throw new FormatException($"provided bad location {name}: unknown time zone {name}")
            : read.Fields.Count == 0 ? new Every(read.Seconds) : new Calendar(read.Fields, named ?? zone);
    }

    /// <summary>The first time after the given one; null if none comes within five years.</summary>
    public abstract DateTimeOffset? Next(DateTimeOffset after);

    /// <summary>The last scheduled time in the interval (after, until]; null if there is none.</summary>
    public abstract DateTimeOffset? Last(DateTimeOffset after, DateTimeOffset until);

    /// <summary><c>@every 90m</c>: counts from the previous time.</summary>
    public sealed record Every(long Seconds) : Schedule
    {
        public override DateTimeOffset? Next(DateTimeOffset after) =>
            DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds() + Seconds);

        public override DateTimeOffset? Last(DateTimeOffset after, DateTimeOffset until)
        {
            long times = (until.ToUnixTimeSeconds() - after.ToUnixTimeSeconds()) / Seconds;
            return times > 0 ? DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds() + (times * Seconds)) : null;
        }
    }

    /// <summary>Follows a time zone's local time: a skipped time never fires, and a repeated one fires twice.</summary>
    /// <param name="Fields">Minutes, hours, days, months and days of the week, with a bit for each value.</param>
    public sealed record Calendar(IReadOnlyList<ulong> Fields, TimeZoneInfo Zone) : Schedule
    {
        private const int Star = ScheduleText.Star;

        public override DateTimeOffset? Next(DateTimeOffset after)
        {
            if (after.Year > 9990)
            {
                return null;
            }

            DateTimeOffset time = after.AddTicks(TimeSpan.TicksPerMinute - (after.UtcTicks % TimeSpan.TicksPerMinute));
            while (time.Year <= after.Year + 5)
            {
                DateTime clock = TimeZoneInfo.ConvertTime(time, Zone).DateTime;
                // Do not skip a whole day in one step: daylight saving time may shorten it.
                int minutes = !HasDay(clock) ? (Math.Max(1, 21 - clock.Hour) * 60) - clock.Minute
                    : !Has(1, clock.Hour) ? 60 - clock.Minute
                    : !Has(0, clock.Minute) ? 1
                    : 0;
                if (minutes == 0)
                {
                    return time;
                }

                time = time.AddMinutes(minutes);
            }

            return null;
        }

        /// <summary>Looks back twice as far each time, so that years of missed minutes cost nothing.</summary>
        public override DateTimeOffset? Last(DateTimeOffset after, DateTimeOffset until)
        {
            TimeSpan back = TimeSpan.FromMinutes(1);
            while (back < until - after && !(Next(until - back) <= until))
            {
                back *= 2;
            }

            DateTimeOffset? last = null;
            while (Next(last ?? (back < until - after ? until - back : after)) is { } next && next <= until)
            {
                last = next;
            }

            return last;
        }

        /// <summary>If both day of month and day of week are restricted, either may match.</summary>
        private bool HasDay(DateTime clock) => Has(3, clock.Month) && (Has(2, Star) || Has(4, Star)
            ? Has(2, clock.Day) && Has(4, (int)clock.DayOfWeek)
            : Has(2, clock.Day) || Has(4, (int)clock.DayOfWeek));

        private bool Has(int field, int value) => ((Fields[field] >> value) & 1) == 1;
    }
}
