using Keelson.Client.History;
using Keelson.Tools.Changes;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Cli.Tests;

/// <summary>Goal: <c>keelson history</c> reads times as people mean them, and no text can drive the terminal.</summary>
internal sealed class HistoryTextTests
{
    [TestCase("14:05", "2026-01-31T12:05:00.000000Z")]
    [TestCase("9:05:30", "2026-01-31T07:05:30.999999Z")]
    [TestCase("15:01", "2026-01-30T13:01:00.000000Z")]
    [TestCase("1d90m", "2026-01-30T11:30:00.000000Z")]
    [TestCase("90m", "2026-01-31T11:30:00.000000Z")]
    [TestCase("2026-01-30", "2026-01-29T22:00:00.000000Z")]
    [TestCase("2026-01-30 14:05:30", "2026-01-30T12:05:30.999999Z")]
    [TestCase("2026-01-30T14:05:30.25Z", "2026-01-30T14:05:30.250000Z")]
    [TestCase("2026-01-30T14:05+01:00", "2026-01-30T13:05:00.000000Z")]
    [TestCase("2026-01-30T14:05-01:00", "2026-01-30T15:05:00.000000Z")]
    [TestCase("12:22:17Z", "2026-01-31T12:22:17.999999Z")]
    [TestCase("14:05 utc", "2026-01-30T14:05:00.000000Z")]
    [TestCase("2:05 pm", "2026-01-31T12:05:00.000000Z")]
    [TestCase("yesterday 9:05", "2026-01-30T07:05:00.000000Z")]
    [TestCase("10 minutes ago", "2026-01-31T12:50:00.000000Z")]
    [TestCase("2026-01-30 14:05:30+05:30", "2026-01-30T08:35:30.999999Z")]
    [TestCase("2026-01-30 14:05:30.123456789 +0100 CET", "2026-01-30T13:05:30.123456Z")]
    [TestCase("Fri, 30 Jan 2026 14:05:30 +0000", "2026-01-30T14:05:30.999999Z")]
    [TestCase("20260130T140530Z", "2026-01-30T14:05:30.999999Z")]
    [TestCase("20260130T140530.250Z", "2026-01-30T14:05:30.250000Z")]
    [TestCase("14:05 CST", null)]
    [TestCase("14:05+15", null)]
    [TestCase("01/02/2026", null)]
    [TestCase("-1h", null)]
    [TestCase("25:00", null)]
    [TestCase("0001-01-01", null)]
    [TestCase("noon", null)]
    public void Time_AtThreeInTheAfternoon_TwoHoursEastOfGreenwich(string text, string? expected)
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 31, 13, 0, 0, TimeSpan.Zero));
        time.SetLocalTimeZone(TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(2), null, null));
        Assert.That(PastTime.ParseEnd(text, time) is { } found ? PastTime.Format(found) : null, Is.EqualTo(expected));
    }

    [TestCase("5:00", "yesterday 5:00")]
    [TestCase("today 23:50", "yet to come")]
    [TestCase("2026-10-25 05:00", "it is 2026-10-25 04:00:00+01:00 here")]
    [TestCase("2:30", "clocks were changed")]
    [TestCase("2:30+02:00", null)]
    [TestCase("23:50", null)]
    public void Time_ThatMayBeMeantOtherwise_IsRefused(string text, string? fault)
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 10, 25, 3, 0, 0, TimeSpan.Zero));
        time.SetLocalTimeZone(TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"));
        Assert.That(
            PastTime.FindFuture(text, time) ?? PastTime.FindDoubt(text, time),
            fault is null ? Is.Null : Does.Contain(fault));
    }

    [Test]
    public void Change_FullOfControlCharacters_IsPrintedWithoutAny()
    {
        const string Hostile = "a\e[2J\r\n\u009b\u202eb";
        var change = new ChangeEntry(DateTimeOffset.UnixEpoch, 1, "updated", Hostile, Hostile, Hostile)
        {
            Kind = Hostile,
            User = Hostile,
            Manager = Hostile,
            Subresource = Hostile,
            IsController = false,
            Fields = [new(Hostile, Hostile, Hostile)],
            Diff = [$"+{Hostile}"],
        };
        var text = new ChangeText(TimeZoneInfo.Utc, hasColors: false);

        string printed = string.Concat([.. text.RowOf(change, hasNamespace: true), .. text.LinesOf(change)]);
        Assert.That(printed, Does.Contain(@"+a\u001b[2J\u000d\n\u009b\u202eb").And.Not.Match(@"[\p{Cc}\p{Cf}]"));
    }
}
