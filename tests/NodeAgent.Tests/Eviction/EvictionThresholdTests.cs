using Keelson.NodeAgent.Eviction;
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
    [TestCase("memory.available<100%", 99, false)]
    [TestCase("memory.available<100.0%", 99, false)]
    [TestCase("memory.available<0%", 0, false)]
    [TestCase("nodefs.available<0%,memory.available<10%", 99, true)]
    public void Threshold_IsMet_BelowIt(string text, int available, bool isMet)
    {
        var signal = new ResourceSignal("memory.available", (long)available << 20, 1000L << 20);
        Assert.That(EvictionThreshold.ParseAll(text).Any(threshold => threshold.IsMet(signal)), Is.EqualTo(isMet));
    }

    [TestCase("memory.available")]
    [TestCase("memory.available<")]
    [TestCase("memory.available<-1%")]
    [TestCase("memory.available<101%")]
    [TestCase("memory.available<0")]
    [TestCase("memory.available<all")]
    [TestCase("memory.available<1<2")]
    [TestCase("pid.free<10%")]
    public void Mistake_IsRefused(string text) =>
        Assert.That(() => EvictionThreshold.ParseAll(text), Throws.TypeOf<FormatException>());

    [TestCase("", "needs a grace period, such as memory.available=1m")]
    [TestCase("nodefs.available=1m", "needs a grace period")]
    [TestCase("memory.available=-1s", "is SIGNAL=DURATION")]
    [TestCase("memory.available=1m,memory=1m", "is SIGNAL=DURATION")]
    public void SoftThreshold_WithoutItsPeriod_IsRefused(string periods, string error) => Assert.That(
        () => EvictionThreshold.ParseSoft("memory.available<1Gi", periods),
        Throws.TypeOf<FormatException>().With.Message.Contains(error));

    [Test]
    public void SoftThreshold_ThatIsOff_NeedsNoPeriod() =>
        Assert.That(EvictionThreshold.ParseSoft("memory.available<100%,pid.available<0%", ""), Is.Empty);

    /// <param name="checks">One each minute; + where the threshold is met.</param>
    [TestCase("++++", "--++")]
    [TestCase("++-+++-", "-----+-")]
    public void SoftThreshold_IsDue_AfterItsPeriodWithoutABreak(string checks, string expected)
    {
        EvictionThreshold[] soft = EvictionThreshold.ParseSoft("pid.available<10%", "pid.available=1m30s");
        var history = new ThresholdTracker();
        char Check(char sign, int minute)
        {
            DateTimeOffset now = TestPods.Start.AddMinutes(minute);
            history.Observe(sign == '+' ? soft : [], now);
            return history.IsDue(soft[0], now) ? '+' : '-';
        }

        Assert.That(string.Concat(checks.Select(Check)), Is.EqualTo(expected));
    }

    /// <summary>The pod itself asks for 30 seconds.</summary>
    [TestCase(false, 20, 1)]
    [TestCase(true, 20, 20)]
    [TestCase(true, 60, 30)]
    [TestCase(true, -1, 30)]
    [TestCase(true, 0, 1)]
    public void EvictedPod_GetsAGracePeriod_OnlyFromASoftThreshold(bool isSoft, int max, int expected)
    {
        const string Text = "memory.available<1Gi";
        EvictionThreshold threshold =
            (isSoft ? EvictionThreshold.ParseSoft(Text, "memory.available=0s") : EvictionThreshold.ParseAll(Text))[0];
        Assert.That(
            EvictionPlan.GraceOf(TestPods.Of("'containers':[]"), threshold, TimeSpan.FromSeconds(max)).TotalSeconds,
            Is.EqualTo(expected));
    }
}
