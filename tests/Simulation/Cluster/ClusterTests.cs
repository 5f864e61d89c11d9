namespace Keelson.Simulation.Cluster;

/// <summary>Goal: a cluster keeps the same guarantees as a single store. Runs whole clusters in one thread.</summary>
public sealed class ClusterTests
{
    private const int CanarySeedsMax = 20;

    private static IEnumerable<ClusterCanary> PlantedFaults =>
        Enum.GetValues<ClusterCanary>().Except([ClusterCanary.None]);

    private static IEnumerable<ClusterCanary> Scenarios => BadDiskScenarios.All.Keys;

    [Seeds(1, 60, basicCount: 4)]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new ClusterRun((ulong)seed).Run();
        TestContext.Out.WriteLine(report);
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Seeds(1, 30, basicCount: 1)]
    public void Run_WithBackups_RestoresTheMembersHashes(int seed)
    {
        ClusterRun run = new ClusterRun((ulong)seed).WithBackups();
        SeedReport report = run.Run();
        TestContext.Out.WriteLine($"{run.Backups!.Compared} earlier revisions compared");
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Test]
    public void Run_WithABackupThatLosesWrites_IsFound() => Assert.That(
        new ClusterRun(1).WithBackups(forgets: true).Run().Violation, Does.Match("a restore has|the last moment of"));

    /// <summary>
    /// 10685: a leader without other voters answered a read before it had applied what its learner had acknowledged.
    /// </summary>
    [TestCase(10685)]
    public void Run_ASeedThatOnceFailed_KeepsAllPromises(int seed) => Run_ASeed_KeepsAllPromises(seed);

    [Test]
    public void Scenario_WithoutItsPlantedBug_KeepsAllPromises(
        [ValueSource(nameof(Scenarios))] ClusterCanary bug, [Range(1, 4)] int seed) =>
        Assert.That(BadDiskScenarios.All[bug]((ulong)seed, ClusterCanary.None), Is.Null);

    [Test]
    public void Run_TheSameSeedTwice_DoesTheSame([Values(1, 2)] int seed)
    {
        ulong first = new ClusterRun((ulong)seed).Run().TraceHash;
        ulong second = new ClusterRun((ulong)seed).Run().TraceHash;
        Assert.That(second, Is.EqualTo(first));
    }

    /// <summary>Planted faults replace parts around the production code, which has none.</summary>
    [Test]
    [Category("Simulation")]
    public void Run_APlantedFault_IsFound([ValueSource(nameof(PlantedFaults))] ClusterCanary canary)
    {
        for (ulong seed = 1; seed <= CanarySeedsMax; seed++)
        {
            if (BadDiskScenarios.Plant(seed, canary) is { } error)
            {
                TestContext.Out.WriteLine($"found with seed {seed}: {error}");
                return;
            }
        }

        Assert.Fail($"not found in {CanarySeedsMax} seeds");
    }
}
