namespace Keelson.Simulation.ControlPlane;

/// <summary>Goal: the cluster's guarantees hold, whatever happens to the programs that implement them.</summary>
public sealed class ControlPlaneTests
{
    private const int SeedsMax = 50;

    /// <summary>Seeds that have found faults before: tried first.</summary>
    private static readonly ulong[] TellingSeeds = [2, 6, 21, 23, 26];

    private static IEnumerable<ControllerFault> PlantedFaults =>
        Enum.GetValues<ControllerFault>().Except([ControllerFault.None]);

    [Seeds(2, 5, basicCount: 1)]
    [Category("Long")]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new ControlPlaneRun((ulong)seed).Run();
        TestContext.Out.WriteLine(report);
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Seeds(1, 3, basicCount: 0)]
    public void Run_ASeedAboutMachines_KeepsAllPromises(int seed)
    {
        SeedReport report = new ControlPlaneRun((ulong)seed) { IsAboutMachines = true }.Run();
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Seeds(1, 3, basicCount: 0)]
    [TestCase(602_819_550, Category = "Simulation", Description = "A scheduler leads again, after another one")]
    public void Run_ASeedAboutDevices_KeepsAllPromises(int seed)
    {
        SeedReport report = new ControlPlaneRun((ulong)seed) { IsAboutDevices = true }.Run();
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Seeds(1, 5, basicCount: 0)]
    public void Run_ASeedAboutAutonomy_KeepsAllPromises(int seed)
    {
        SeedReport report = new ControlPlaneRun((ulong)seed) { IsAboutAutonomy = true }.Run();
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    [Test]
    [Category("Simulation")]
    public void Run_TheSameSeedTwice_KeepsAllPromises_AndDoesTheSame()
    {
        SeedReport first = new ControlPlaneRun(1).Run();
        Assert.That(first.Violation, Is.Null, () => $"{first.Journal}\n{first}");
        Assert.That(new ControlPlaneRun(1).Run().TraceHash, Is.EqualTo(first.TraceHash));
    }

    [Test]
    [Category("Simulation")]
    public void Run_WithWatchesThatMissEvents_IsFoundOut() =>
        AssertIsFoundOut(static seed => new ControlPlaneRun(seed) { HidesOneIn = 20 });

    [Test]
    [Category("Simulation")]
    public void Run_WithAFaultInTheControllers_IsFoundOut(
        [ValueSource(nameof(PlantedFaults))] ControllerFault fault) =>
        AssertIsFoundOut(
            seed => new ControlPlaneRun(seed)
            {
                Fault = fault,
                IsAboutDevices = fault == ControllerFault.AllocationsOverlooked,
                IsAboutAutonomy = fault == ControllerFault.AutonomyOverlooked,
            },
            fault switch
            {
                ControllerFault.OwnerNotCompared => [23],
                ControllerFault.EvictionsOverlooked => [6],
                _ => [],
            });

    private static void AssertIsFoundOut(Func<ulong, ControlPlaneRun> create, params ulong[] likeliest)
    {
        IEnumerable<ulong> all = Enumerable.Range(1, SeedsMax).Select(static seed => (ulong)seed);
        foreach (ulong seed in likeliest.Union(TellingSeeds).Union(all))
        {
            if (create(seed).Run().Violation is { } error)
            {
                TestContext.Out.WriteLine($"seed {seed}: {error}");
                return;
            }
        }

        Assert.Fail($"{SeedsMax} seeds do not find it");
    }
}
