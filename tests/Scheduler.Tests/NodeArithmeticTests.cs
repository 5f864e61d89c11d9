using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Scores;

namespace Keelson.Scheduler.Tests;

public sealed class NodeArithmeticTests
{
    [Test]
    public void Divide_AroundEachMultiple_IsExact() => Assert.That(
        from bits in Enumerable.Range(1, 56)
        from score in Enumerable.Range(0, 101)
        from offset in Enumerable.Range(-1, 3)
        let divisor = (1L << bits) - 1
        let dividend = (score * divisor) + offset
        where NodeScore.Divide(dividend, divisor) != dividend / divisor
        select (dividend, divisor),
        Is.Empty);

    [Test]
    public void PodLimit_CountsPodsFromBeforeAndAfterTheNode()
    {
        var scheduler = new SchedulerCore(new(), new TestRandom(1));
        Pod[] early = [.. Enumerable.Range(0, 10).Select(static _ => Samples.Pod("", "'nodeName':'only'"))];
        Array.ForEach(early, pod => scheduler.PutPod(pod, TimeSpan.Zero));
        scheduler.PutNode(Samples.Node("only"));
        scheduler.RemovePod(early[0].Metadata.Uid);
        scheduler.PutPod(Samples.Pod(), TimeSpan.Zero);
        scheduler.PutPod(Samples.Pod(), TimeSpan.Zero);
        Assert.That(scheduler.Next(TimeSpan.Zero), Is.TypeOf<Decision.Bind>());
        Assert.That((scheduler.Next(TimeSpan.Zero) as Decision.Wait)?.Reason, Does.Contain("Too many pods"));
    }
}
