namespace Keelson.Simulation.Rollouts;

/// <summary>Goal: with no command typed, a bad release is taken back everywhere, and a good one stays.</summary>
public sealed class RolloutTests
{
    private const int Seeds = 20;

    [Test]
    public void Release_OfEachKind_EndsInOneVersionThatWorks([Values] ReleaseFlaw flaw)
    {
        int count = flaw == ReleaseFlaw.None ? 3 * Seeds : Seeds;
        SeedReport[] reports = [.. Enumerable.Range(1, count).Select(seed => new RolloutRun((ulong)seed, flaw).Run())];
        SeedReport? failed = Array.Find(reports, static report => report.Violation is not null);

        Assert.That(failed, Is.Null, () => $"{failed!.Journal}\n{failed}");
        Assert.That(new RolloutRun(1, flaw).Run().TraceHash, Is.EqualTo(reports[0].TraceHash));
    }

    [TestCase(272407377, TestName = "Nodes_ThatAreOffAtTheStart_StillShowThatMastersLockThemOut")]
    [TestCase(272407834, TestName = "Watch_WhoseMasterIsOffline_DoesNotEndUnseen")]
    [TestCase(272409655, TestName = "Node_ThatComesBackWithAFaultOfItsOwn_TakesNothingBack")]
    public void Seed_ThatOnceFailed_Passes(int seed) =>
        Assert.That(new RolloutRun((ulong)seed).Run().Violation, Is.Null);

    [TestCase(RolloutFault.NoWatch, ReleaseFlaw.Crashes, "has become the cluster's")]
    [TestCase(RolloutFault.NoDiagnosis, ReleaseFlaw.CutsThePodNetwork, "a second node")]
    [TestCase(RolloutFault.GuardMissesHangs, ReleaseFlaw.Hangs, "does not end")]
    [TestCase(RolloutFault.ExitPassesForAStop, ReleaseFlaw.Exits, "does not end")]
    [TestCase(RolloutFault.EveryReturnBlames, ReleaseFlaw.None, "was taken back")]
    [TestCase(RolloutFault.NoBaseline, ReleaseFlaw.None, "was taken back")]
    [TestCase(RolloutFault.OnlyWitnesses, ReleaseFlaw.CutsThePodNetwork, "has become the cluster's")]
    [TestCase(RolloutFault.NoSecondTurn, ReleaseFlaw.None, "was taken back")]
    public void Run_WithAPlantedFault_IsFoundOut(RolloutFault fault, ReleaseFlaw flaw, string violation) => Assert.That(
        Enumerable.Range(1, Seeds).Any(
            seed => new RolloutRun((ulong)seed, flaw, fault).Run().Violation?.Contains(violation) == true),
        $"{Seeds} seeds do not find it");
}
