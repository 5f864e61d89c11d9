using Keelson.Bench.Scale.Runs;
using Keelson.Bench.Scale.Servers;

namespace Keelson.Bench.Scale.Tests;

[Category("Native")]
[Parallelizable(ParallelScope.All)]
public sealed class ScaleRunTests
{
    private static readonly ScaleOptions Small = new()
    {
        Nodes = 3,
        Pods = 8,
        IdleSeconds = 0,
        SteadySeconds = 1,
        Churn = 4,
        RestSeconds = 1,
        GraceSeconds = 0,
        DeadlineSeconds = 240,
    };

    private static string Server => Environment.GetEnvironmentVariable("KEELSON_PROGRAM") is { Length: > 0 } named
        ? named
        : Path.Combine(AppContext.BaseDirectory, "keelson.dll");

    [TestCase("kubelet", 1)]
    [TestCase("agent", 3)]
    public async Task Run_WithChurnAndRestart_StartsEveryPod(string mode, int masters)
    {
        RunResult run = await MeasureAsync(Small with { Mode = mode, Masters = masters, Restart = true });

        Assert.That(run.Error, Is.Null);
        Assert.That(
            string.Join(", ", run.Phases.Select(static phase => $"{phase.Name} {phase.PodStarts?.Count ?? 0}")),
            Is.EqualTo("join 0, start 8, steady 2, rest 0, control 0, restart 1, grace 0, list 0"));
        Assert.That(run.CpuMillisPerPod, Is.Not.Null);
        Assert.That(run.MemoryBytes, Is.Positive);
    }

    [Test]
    public async Task Run_PastItsDeadline_HasNoFigures()
    {
        RunResult run = await MeasureAsync(Small with { SteadySeconds = 600, Churn = 0, DeadlineSeconds = 1 });

        Assert.That(run.Error, Does.StartWith("not finished within the deadline of 1 s"));
        Assert.That(run.Phases, Is.Empty);
        Assert.That(new object?[] { run.CpuMillisPerPod, run.MemoryBytes, run.NotReadyNodes }, Is.All.Null);
    }

    private static Task<RunResult> MeasureAsync(ScaleOptions options) => ScaleRun.MeasureAsync(
        "keelson",
        () => new KeelsonMasters(Server, Path.GetTempPath()).Create(options.Masters),
        options,
        TestContext.Out.WriteLine);
}
