using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a runtime without events is asked no more than necessary. In virtual time.</summary>
public sealed class RelistTests
{
    [Test]
    public void IdleNode_ListsContainersEverySecond_AndSandboxesEveryFifth() => VirtualThread.Run(static async time =>
    {
        List<string> calls = [];
        IContainerRuntime runtime = ScriptedRuntime.Of((call, _) =>
        {
            calls.Add(call);
            return call == nameof(IContainerRuntime.ListContainersAsync)
                ? Task.FromResult<IReadOnlyList<RuntimeContainer>>([])
                : (Task)Task.FromResult<IReadOnlyList<RuntimeSandbox>>([]);
        });
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(9.5), time);
        await VirtualThread.CatchAsync(new Relist(runtime, time).RunAsync(calls.Add, stop.Token));
        Assert.That(calls.CountBy(static call => call).Select(static count => count.Value), Is.EqualTo([10, 2]));
    });
}
