namespace Keelson.Simulation.Users;

/// <summary>Goal: a user whose permission was revoked cannot write any more, whatever happens to the members.</summary>
public sealed class UsersTests
{
    private const int FaultSeedsMax = 20;

    [Seeds(1, 20, basicCount: 3)]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new UsersRun((ulong)seed).Run();
        TestContext.Out.WriteLine(report);
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Test]
    public void Run_TheSameSeedTwice_DoesTheSame()
    {
        ulong first = new UsersRun(1).Run().TraceHash;
        ulong second = new UsersRun(1).Run().TraceHash;
        Assert.That(second, Is.EqualTo(first));
    }

    [TestCase(UsersFault.AsksNobody)]
    [TestCase(UsersFault.ForgetsConditions)]
    [Category("Simulation")]
    public void Run_ACheckLeftOut_IsFound(UsersFault fault)
    {
        SeedReport? found = Enumerable.Range(1, FaultSeedsMax)
            .Select(seed => new UsersRun((ulong)seed, fault).Run())
            .FirstOrDefault(static report => report.Violation is not null);
        Assert.That(found?.Violation, Does.Contain("was acknowledged"), $"not in {FaultSeedsMax} seeds");
        TestContext.Out.WriteLine(found);
    }
}
