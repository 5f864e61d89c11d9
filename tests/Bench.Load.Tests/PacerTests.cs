using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Load.Tests;

public sealed class PacerTests
{
    private const long TicksPerSecond = 1_000_000;

    [Test]
    public void TryTake_BeforeDue_Refuses()
    {
        Pacer pacer = new(1_000, 5_000, TicksPerSecond);
        Assert.Multiple(() =>
        {
            Assert.That(pacer.TryTake(4_999, out long first), Is.False);
            Assert.That(first, Is.EqualTo(5_000));
            Assert.That(pacer.TryTake(5_000, out _), Is.True);
            Assert.That(pacer.TryTake(5_999, out long second), Is.False);
            Assert.That(second, Is.EqualTo(6_000));
        });
    }

    // All ten calls that were due during a stall count with their own due times.
    [Test]
    public void TryTake_AfterStall_HandsOutMissedCallsWithTheirOwnDueTimes()
    {
        Pacer pacer = new(1_000, 0, TicksPerSecond);
        List<long> dues = [];
        while (pacer.TryTake(9_500, out long due))
        {
            dues.Add(due);
        }

        Assert.That(dues, Is.EqualTo(Enumerable.Range(0, 10).Select(index => index * 1_000L)));
    }

    // Rounding errors must not accumulate: with 3 calls per second the interval is no whole number of ticks.
    [SeededProperty]
    public bool NextDue_AnyRate_KeepsTheRateOverAMinute(ushort rate)
    {
        int callsPerSecond = rate + 1;
        Pacer pacer = new(callsPerSecond, 0, TicksPerSecond);
        int calls = 0;
        while (pacer.TryTake((10 * TicksPerSecond) - 1, out _))
        {
            calls++;
        }

        return Math.Abs(calls - (10 * callsPerSecond)) <= 1;
    }

    [TestCase(0)]
    [TestCase(-1)]
    public void Constructor_NoRate_IsRefused(double rate)
    {
        Assert.That(() => new Pacer(rate, 0, TicksPerSecond), Throws.InstanceOf<ArgumentOutOfRangeException>());
    }
}
