using Keelson.NodeAgent.Resources;

namespace Keelson.NodeAgent.Tests.Eviction;

/// <summary>Goal: thresholds are what the kubelet's flag says.</summary>
public sealed class EvictionThresholdTests
{
    [TestCase("memory.available<100Mi", 100, false)]
    [TestCase("memory.available<100Mi", 99, true)]
    [TestCase(" nodefs.available<5% , memory.available<10%", 101, false)]
    [TestCase("memory.available<10%", 99, true)]
    [TestCase("nodefs.available<10%", 0, false)]
    [TestCase("", 0, false)]
    public void Threshold_IsMet_BelowIt(string text, int available, bool isMet)
    {
        var signal = new ResourceSignal("memory.available", (long)available << 20, 1000L << 20);
        Assert.That(EvictionThreshold.ParseAll(text).Any(threshold => threshold.IsMet(signal)), Is.EqualTo(isMet));
    }

    [TestCase("memory.available")]
    [TestCase("memory.available<")]
    [TestCase("memory.available<-1%")]
    [TestCase("memory.available<0")]
    [TestCase("memory.available<all")]
    [TestCase("memory.available<1<2")]
    [TestCase("pid.available<10%")]
    public void Mistake_IsRefused(string text) =>
        Assert.That(() => EvictionThreshold.ParseAll(text), Throws.TypeOf<FormatException>());
}
