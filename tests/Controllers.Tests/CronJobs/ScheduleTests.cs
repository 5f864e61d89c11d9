using System.Globalization;
using Keelson.Controllers.CronJobs;
using Keelson.Controllers.Tests.World;

namespace Keelson.Controllers.Tests.CronJobs;

/// <summary>
/// Goal: a schedule means the times that it means in Kubernetes. It is Tuesday, 1 January 2030, noon.
/// </summary>
public sealed class ScheduleTests
{
    [TestCase("* * * * *", "2030-01-01 12:01")]
    [TestCase("5/20 8-18 * * MON-fri", "2030-01-01 12:05")]
    [TestCase("0 0,6 ? feb *", "2030-02-01 00:00")]
    [TestCase("0 0 13 * 5", "2030-01-04 00:00")]
    [TestCase("0 0 */10 * 6", "2030-01-05 00:00")]
    [TestCase("0 0 29 2 *", "2032-02-29 00:00")]
    [TestCase("0 0 30 2 *", null)]
    [TestCase("@weekly", "2030-01-06 00:00")]
    [TestCase("@every 1.5h10m", "2030-01-01 13:40")]
    public void Next_IsTheFirstAfterNow(string text, string? next) =>
        Assert.That(Text(Schedule.Read(text, TimeZoneInfo.Utc).Next(Samples.Now)), Is.EqualTo(next));

    [TestCase("* * * * *", "2030-01-01 12:00")]
    [TestCase("30 6-7 * * 1", "2029-12-31 07:30")]
    [TestCase("0 0 29 2 *", "2028-02-29 00:00")]
    [TestCase("0 0 30 2 *", null)]
    [TestCase("@every 7h", "2030-01-01 10:00")]
    public void Last_OfSomeYears_IsFound(string text, string? last) => Assert.That(
        Text(Schedule.Read(text, TimeZoneInfo.Utc).Last(Samples.Now.AddHours(-24_005), Samples.Now)),
        Is.EqualTo(last));

    // Berlin's clocks skip 02:30 on 31 March, and show it twice on 27 October. Times here are in UTC.
    [TestCase("30 2 * * *", "2030-03-30 12:00", "2030-04-01 00:30")]
    [TestCase("0 0 1 4 *", "2030-03-30 23:00", "2030-03-31 22:00")]
    [TestCase("30 2 * * *", "2030-10-26 12:00", "2030-10-27 00:30")]
    [TestCase("30 2 * * *", "2030-10-27 00:30", "2030-10-27 01:30")]
    public void Next_WhenClocksChange_GoesByThem(string text, string after, string next)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById("Europe/Berlin", out _))
        {
            Assert.Ignore("the tz database is not installed");
        }

        Schedule schedule = Schedule.Read($"CRON_TZ=Europe/Berlin {text}", TimeZoneInfo.Utc);
        Assert.That(
            Text(schedule.Next(DateTimeOffset.Parse($"{after}Z", CultureInfo.InvariantCulture))), Is.EqualTo(next));
    }

    [TestCase("* * * *")]
    [TestCase("60 * * * *")]
    [TestCase("*/0 * * * *")]
    [TestCase("x * * * *")]
    [TestCase("TZ=Nowhere/Land * * * * *")]
    public void Read_NoSchedule_Throws(string text) =>
        Assert.That(() => Schedule.Read(text, TimeZoneInfo.Utc), Throws.TypeOf<FormatException>());

    private static string? Text(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
}
