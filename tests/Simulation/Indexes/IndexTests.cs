using System.Text.RegularExpressions;

namespace Keelson.Simulation.Indexes;

/// <summary>Goal: an index is never silently wrong, whoever writes and whatever happens to the store.</summary>
public sealed class IndexTests
{
    /// <summary>The rarest planted fault shows in about one seed of thirty.</summary>
    private const int SeedsMax = 200;

    [Seeds(1, 40, basicCount: 2)]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new IndexRun((ulong)seed).Run();
        Assert.That(report.Violation, Is.Null, report.ToString);
        Assert.That(report.Calls.Answered, Is.GreaterThan(report.Calls.All / 2));
    }

    [Test]
    public void Run_TheSameSeedTwice_DoesTheSame()
    {
        SeedReport first = new IndexRun(1).Run();
        Assert.That(new IndexRun(1).Run().TraceHash, Is.EqualTo(first.TraceHash));
    }

    [TestCase(IndexFault.CheckBeginsLate, "a wrong (result|count)")]
    [TestCase(IndexFault.DeletionsNotChecked, "a wrong (result|count)|other keys")]
    [TestCase(IndexFault.MemoryOutlivesRestore, "a wrong (result|count)|other keys")]
    [TestCase(IndexFault.MarkRunsAhead, "a wrong (result|count)|other keys")]
    [TestCase(IndexFault.RepairUnconditional, "a wrong (result|count)|other keys")]
    [TestCase(IndexFault.EntriesWithoutLease, "a wrong count|other keys")]
    [TestCase(IndexFault.RangesNotGuarded, "a unique key twice")]
    [TestCase(IndexFault.RangesNotGuarded, "not serializable")]
    [TestCase(IndexFault.SiblingsNotGuarded, "not serializable|a unique key twice")]
    [Category("Simulation")]
    public void Run_WithAPlantedFault_IsFoundOut(IndexFault fault, string violation) => Assert.That(
        Enumerable.Range(1, SeedsMax).Select(seed => new IndexRun((ulong)seed, fault).Run().Violation ?? "")
            .Any(found => Regex.IsMatch(found, violation)),
        $"{SeedsMax} seeds do not find it");
}
