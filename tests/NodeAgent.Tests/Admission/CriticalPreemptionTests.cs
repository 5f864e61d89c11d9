using Keelson.NodeAgent.Admission;

namespace Keelson.NodeAgent.Tests.Admission;

/// <summary>Goal: a critical pod gets its place at the least cost of others.</summary>
public sealed class CriticalPreemptionTests
{
    private static readonly Pod[] Running =
    [
        Make("idle", "BestEffort", 0),
        Make("small", "Burstable", 200),
        Make("medium", "Burstable", 500),
        Make("large", "Burstable", 900),
        Make("sure", "Guaranteed", 600),
        Make("vital", "Guaranteed", 5000, 2_000_000_000),
    ];

    [TestCase(100, "small")]
    [TestCase(300, "medium")]
    [TestCase(1000, "large,small")]
    [TestCase(1600, "large,medium,small")]
    [TestCase(1700, "sure,large,small")]
    [TestCase(2200, "sure,large,medium,small")]
    [TestCase(2201, null)]
    public void FewestPods_OfTheLowestClass_End(long missing, string? expected)
    {
        IReadOnlyList<Pod>? chosen = CriticalPreemption.Choose(
            Make("new", "Guaranteed", missing, 2_000_000_000), Running, [new Shortage("cpu", missing)]);
        Assert.That(chosen is null ? null : string.Join(',', chosen.Select(static pod => pod.Metadata.Name)),
            Is.EqualTo(expected));
    }

    [Test]
    public void PlaceForOnePod_IsTakenFromThePoorest()
    {
        IReadOnlyList<Pod>? chosen = CriticalPreemption.Choose(
            Make("new", "BestEffort", 0, 2_000_000_000), Running, [new Shortage("pods", 1)]);
        Assert.That(chosen!.Single().Metadata.Name, Is.EqualTo("idle"));
    }

    private static Pod Make(string name, string quality, long cpu, int priority = 0)
    {
        Pod pod = TestPods.Of(name, "'containers':[{'name':'main','image':'x','resources':{'requests':{'cpu':'"
            + $"{cpu}m'}}}}}}],'priority':{priority}");
        pod.Status.QosClass = quality;
        return pod;
    }
}
