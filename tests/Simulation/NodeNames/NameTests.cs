namespace Keelson.Simulation.NodeNames;

/// <summary>Goal: a name and its pod range belong to one machine, and a machine that has lost them stays out.</summary>
public sealed class NameTests
{
    private const int Seeds = 1000;

    [Test]
    public void Run_ManySeeds_KeepAllPromises()
    {
        SeedReport[] reports = [.. Enumerable.Range(1, Seeds).Select(static seed => new NameRun((ulong)seed).Run())];
        SeedReport? failed = Array.Find(reports, static report => report.Violation is not null);

        Assert.That(failed, Is.Null, () => $"{failed!.Journal}\n{failed}");
        Assert.That(new NameRun(1).Run().TraceHash, Is.EqualTo(reports[0].TraceHash));
    }

    [TestCase(NameFault.RemovalAdmitsAll, "has lost the name")]
    [TestCase(NameFault.SuccessorSharesName, "has lost the name")]
    [TestCase(NameFault.RestoreSaysNothing, "has lost the name")]
    [TestCase(NameFault.RenewalDropsNewer, "is told that it was removed")]
    [TestCase(NameFault.EveryRefusalProvesRemoval, "is told that it was removed")]
    [TestCase(NameFault.RangeNotHeld, "has got the range")]
    [TestCase(NameFault.CopyNotMarked, "machines run as")]
    [TestCase(NameFault.NewcomerMarks, "is displaced")]
    public void Run_WithAPlantedFault_IsFoundOut(NameFault fault, string violation) => Assert.That(
        Enumerable.Range(1, Seeds).Any(
            seed => new NameRun((ulong)seed, fault).Run().Violation?.Contains(violation) == true),
        $"{Seeds} seeds do not find it");
}
