using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Stats;

namespace Keelson.NodeAgent.Tests.Serving;

/// <summary>Goal: the summary is served however long the machine has run.</summary>
public sealed class StatsSummaryTests
{
    [Test]
    public void CpuCounter_AfterThreeYearsOn256Cores_WrapsAround()
    {
        MachineUsage machine = MachineUsage.Read() with { CpuTime = TimeSpan.FromDays(3 * 365 * 256) };
        var usage = new NodeUsage("a", default, machine, []) { Cores = new Dictionary<string, double> { ["a"] = 1 } };
        Assert.That(new StatsSummary(usage).ToJson(), Does.Contain("\"usageCoreNanoSeconds\":5772903926290448384"));
    }
}
