using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: a pod that fits nowhere goes on as soon as it can, by itself or by preemption.</summary>
public sealed class WaitingPodTests
{
    private SchedulerCore _scheduler = null!;
    private TimeSpan _now;

    [SetUp]
    public void Begin() =>
        (_scheduler, _now) = (new SchedulerCore("default-scheduler", new TestRandom(1)), TimeSpan.FromMinutes(1));

    [Test]
    public void Pod_InAQuietCluster_IsTriedEveryFiveMinutes()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        TimeSpan start = _now;
        Hold(Samples.Pod("cpu=2"));
        Assert.That(WaitForNext(minutes: 6), Is.TypeOf<Decision.Wait>());
        Assert.That(WaitForNext(minutes: 6), Is.TypeOf<Decision.Wait>());
        Assert.That(_now - start, Is.EqualTo(TimeSpan.FromMinutes(10)));
    }

    private void AddNodes(params Node[] nodes) => Array.ForEach(nodes, _scheduler.PutNode);

    private void Hold(Pod pod)
    {
        _scheduler.PutPod(pod, _now);
        Assert.That(_scheduler.Next(_now), Is.TypeOf<Decision.Wait>());
        Assert.That(WaitForNext(), Is.Null);
    }

    /// <summary>The next decision if nothing else changes; null if there is none in that time.</summary>
    private Decision? WaitForNext(int minutes = 1)
    {
        TimeSpan end = _now + TimeSpan.FromMinutes(minutes);
        Decision? next;
        while ((next = _scheduler.Next(_now)) is null && _scheduler.NextIn(_now) is { } pause && _now + pause <= end)
        {
            _now += pause;
        }

        return next;
    }
}
