using System.Text.RegularExpressions;

namespace Keelson.Simulation.Lives;

/// <summary>Goal: wherever a command or a start is interrupted, the machine keeps its data and can go on.</summary>
public sealed class LifeTests
{
    private const int Seeds = 1000;

    [Test]
    public void Run_ManySeeds_KeepAllPromises()
    {
        SeedReport[] reports = [.. Enumerable.Range(1, Seeds).Select(static seed => new LifeRun((ulong)seed).Run())];
        SeedReport? failed = Array.Find(reports, static report => report.Violation is not null);

        Assert.That(failed, Is.Null, () => $"{failed!.Journal}\n{failed}");
        Assert.That(reports.Sum(static each => each.Calls.Answered), Is.GreaterThan(4 * Seeds));
        Assert.That(new LifeRun(1).Run().TraceHash, Is.EqualTo(reports[0].TraceHash));
    }

    [TestCase(LifeFault.ExchangeNotUndone, "serves an? (empty|half-)")]
    [TestCase(LifeFault.LeavingNotFinished, "serves an? (empty|half-)")]
    [TestCase(LifeFault.StartFoundsAfterMending, "serves an empty")]
    [TestCase(LifeFault.JoiningIgnored, "serves an empty")]
    [TestCase(LifeFault.LostStoreIgnored, "serves an empty")]
    [TestCase(LifeFault.ForcesWithoutStore, "serves an empty")]
    [TestCase(LifeFault.HoldIgnored, "serves beside the restored")]
    [TestCase(LifeFault.RejoinsTwice, "set aside twice")]
    [TestCase(LifeFault.ExchangeDeletes, "has deleted")]
    [TestCase(LifeFault.LeavingKeepsStore, "a false success")]
    [TestCase(LifeFault.AdviceFails, "does not work after the advice")]
    [TestCase(LifeFault.MastersNotReleased, "waits for a restore that has failed")]
    public void Run_WithAPlantedFault_IsFoundOut(LifeFault fault, string violation) => Assert.That(
        Enumerable.Range(1, Seeds).Any(
            seed => Regex.IsMatch(new LifeRun((ulong)seed, fault).Run().Violation ?? "", violation)),
        $"{Seeds} seeds do not find it");
}
