namespace Keelson.Simulation.OneNode;

/// <summary>
/// Goal: the production engine keeps its guarantees on a simulated machine under random load and faults, and the checks
/// detect planted faults. <c>make simulate</c> continues with further seeds.
/// </summary>
public sealed class OneNodeTests
{
    private const int CanarySeedsMax = 20;

    private static IEnumerable<Canary> PlantedFaults => Enum.GetValues<Canary>().Except([Canary.None]);

    [Seeds(1, 50, basicCount: 6)]
    public void Run_ASeed_KeepsAllPromises(int seed)
    {
        SeedReport report = new OneNodeRun((ulong)seed).Run();
        TestContext.Out.WriteLine(report);
        Assert.That(report.Violation, Is.Null, () => $"{report.Journal}\n{report}");
    }

    /// <summary>1310: a power failure at the end of the faults was wrongly blamed on the store.</summary>
    [TestCase(1310)]
    public void Run_ASeedThatOnceFailed_KeepsAllPromises(int seed) => Run_ASeed_KeepsAllPromises(seed);

    [Test]
    public void Run_TheSameSeedTwice_DoesTheSame([Values(1, 9, 23)] int seed)
    {
        ulong first = new OneNodeRun((ulong)seed).Run().TraceHash;
        ulong second = new OneNodeRun((ulong)seed).Run().TraceHash;
        Assert.That(second, Is.EqualTo(first));
    }

    /// <summary>Planted faults replace parts around the production code, which has none.</summary>
    [Test]
    [Category("Simulation")]
    public void Run_APlantedFault_IsFound([ValueSource(nameof(PlantedFaults))] Canary canary)
    {
        for (ulong seed = 1; seed <= CanarySeedsMax; seed++)
        {
            if (new OneNodeRun(seed, canary).Run().Violation is { } error)
            {
                TestContext.Out.WriteLine($"found with seed {seed}: {error}");
                return;
            }
        }

        Assert.Fail($"not found in {CanarySeedsMax} seeds");
    }
}
