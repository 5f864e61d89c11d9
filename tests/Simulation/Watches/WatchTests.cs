using System.Text.RegularExpressions;

namespace Keelson.Simulation.Watches;

/// <summary>Goal: the watch cache's indexes and sharing change what watches cost, and nothing that they get.</summary>
public sealed class WatchTests
{
    private const int SeedsMax = 50;

    [Seeds(1, 8, basicCount: 1)]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new WatchRun((ulong)seed).Run();
        Assert.That(report.Violation, Is.Null, report.ToString);
    }

    [Test]
    public void Run_TheSameSeedTwice_DoesTheSame()
    {
        SeedReport first = new WatchRun(1).Run();
        Assert.That(new WatchRun(1).Run().TraceHash, Is.EqualTo(first.TraceHash));
    }

    [TestCase(WatchFault.NameTakenAsPrefix, "Name = p1,.*/p10 ")]
    [TestCase(WatchFault.NamespaceIgnored, "instead of")]
    [TestCase(WatchFault.FormerNodeNotTold, "instead of")]
    [TestCase(WatchFault.QuietWatchFallsBehind, "watches that were current")]
    [TestCase(WatchFault.QuietWatchRunsAhead, "a bookmark that skips")]
    [TestCase(WatchFault.CatchUpBeginsLate, "instead of")]
    [TestCase(WatchFault.CatchUpNotShared, "do not share one")]
    [TestCase(WatchFault.FrameSharedAcrossTypes, "instead of")]
    [TestCase(WatchFault.ViewNotCompared, "IsRedacted = True.*got MODIFIED")]
    [TestCase(WatchFault.SweepStopsEarly, "IsRedacted = True.*still lacks")]
    [TestCase(WatchFault.BookmarksStop, "has had no bookmark")]
    [TestCase(WatchFault.BookmarksApart, "apart from the others")]
    [Category("Simulation")]
    public void Run_WithAPlantedFault_IsFoundOut(WatchFault fault, string violation) =>
        AssertFound(fault, violation, Enumerable.Range(1, SeedsMax));

    /// <summary>With these seeds no log drops an event, so the history is read only to extend a log.</summary>
    [Test]
    [Category("Simulation")]
    public void Run_WithAGapBeforeTheLog_IsFoundOut() => AssertFound(
        WatchFault.BackfillLeavesGap, "lacks|instead of", Enumerable.Range(1, SeedsMax).Select(seed => 4 * seed));

    private static void AssertFound(WatchFault fault, string violation, IEnumerable<int> seeds) => Assert.That(
        seeds.Select(seed => new WatchRun((ulong)seed, fault).Run().Violation ?? "")
            .Any(found => Regex.IsMatch(found, violation)),
        $"{SeedsMax} seeds do not find it");
}
