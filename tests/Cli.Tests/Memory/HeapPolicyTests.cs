using Keelson.Tools.Processes;

namespace Keelson.Cli.Tests.Memory;

/// <summary>Goal: memory stays in proportion to what is live, and only a small, quiet process is stopped.</summary>
public sealed class HeapPolicyTests
{
    private const int ChecksPerHour = 240;

    [TestCase(2000, 2400, false)]
    [TestCase(2000, 2600, true)]
    [TestCase(20, 100, false)]
    [TestCase(20, 200, true)]
    public void BusyProcess_IsOnlyCollectedInTheBackground(long live, long used, bool isCollected) => Assert.That(
        RunAnHour(cores: 1, live, used, committed: 10 * used),
        Is.All.EqualTo(isCollected ? HeapStep.Background : HeapStep.None));

    [TestCase(500, true)]
    [TestCase(2000, false)]
    public void Process_WithoutFreeProcessors_LeavesALargeHeapToTheRuntime(long live, bool isCollected) => Assert.That(
        RunAnHour(cores: 3, live, used: 2 * live, committed: 3 * live),
        Is.All.EqualTo(isCollected ? HeapStep.Background : HeapStep.None));

    [Test]
    public void QuietProcess_ThatDoesNotGrow_IsNotCompactedAgain()
    {
        HeapStep[] steps = RunAnHour(cores: 0.01, live: 100, used: 110, committed: 150);

        Assert.That(steps[..4], Does.Contain(HeapStep.Compacting));
        Assert.That(steps[8..].Distinct(), Is.EquivalentTo([HeapStep.None, HeapStep.Young]));
    }

    [Test]
    public void QuietProcess_ThatAlwaysGrowsBack_IsCompactedRarely() => Assert.That(
        RunAnHour(cores: 0.01, live: 20, used: 30, committed: 100).Count(static step => step == HeapStep.Compacting),
        Is.InRange(ChecksPerHour / 20, ChecksPerHour / 5));

    [Test]
    public void QuietProcess_WithALargeHeap_IsNeverCompacted() => Assert.That(
        RunAnHour(cores: 0.01, live: 1000, used: 1100, committed: 3000),
        Does.Contain(HeapStep.Background).And.No.Member(HeapStep.Compacting));

    [TestCase(4, 1, false)]
    [TestCase(4, 3, true)]
    [TestCase(30, 3, false)]
    [TestCase(30, 8, true)]
    [TestCase(100, 30, false)]
    public void Garbage_IsCollectedEarly_OnlyInASmallHeap(long used, long garbage, bool isDue) =>
        Assert.That(HeapPolicy.IsYoungDue(used << 20, (used + garbage) << 20), Is.EqualTo(isDue));

    [TestCase(0.01, 1, ChecksPerHour)]
    [TestCase(0.01, 400, 2)]
    [TestCase(1, 1, 0)]
    public void NativeMemory_IsReturnedWhileQuiet_AndRarelyIfThatIsSlow(double cores, int milliseconds, int expected)
    {
        var policy = new HeapPolicy(processors: 4);
        int trims = 0;
        for (int check = 1; check <= ChecksPerHour; check++)
        {
            if (policy.IsTrimDue(policy.Decide(new HeapSample(0, check * cores * HeapPolicy.Interval, 0, 0, 0))))
            {
                policy.Trimmed(TimeSpan.FromMilliseconds(milliseconds));
                trims++;
            }
        }

        Assert.That(trims, Is.EqualTo(expected));
    }

    /// <summary>Sizes are in MiB, and one is allocated in each interval.</summary>
    private static HeapStep[] RunAnHour(double cores, long live, long used, long committed)
    {
        var policy = new HeapPolicy(processors: 4);
        return
        [
            .. Enumerable.Range(1, ChecksPerHour).Select(check => policy.Decide(new HeapSample(
                check << 20, check * cores * HeapPolicy.Interval, live << 20, used << 20, committed << 20))),
        ];
    }
}
