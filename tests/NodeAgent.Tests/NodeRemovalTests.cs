using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests;

/// <summary>Goal: an uninstallation waits for a runtime that has just been started, but not for ever.</summary>
public sealed class NodeRemovalTests
{
    [Test]
    public async Task Runtime_ThatRefusesAtFirst_IsAskedUntilItServes()
    {
        int calls = 0;
        IContainerRuntime runtime = ScriptedRuntime.Of((_, _) => ++calls < 3
            ? throw new RuntimeException("server is not initialized yet")
            : Task.FromResult<IReadOnlyList<RuntimeSandbox>>([]));

        await new NodeRemoval(new NodeSettings(), TimeProvider.System).WaitUntilServingAsync(runtime);

        Assert.That(calls, Is.EqualTo(3));
    }

    [Test]
    public async Task Runtime_ThatGoesOnRefusing_FailsWithItsError()
    {
        var time = new VirtualTime();
        IContainerRuntime runtime = ScriptedRuntime.Of((_, _) =>
        {
            time.Pass(TimeSpan.FromMinutes(1));
            throw new RuntimeException("broken");
        });

        await Assert.ThatAsync(
            () => new NodeRemoval(new NodeSettings(), time).WaitUntilServingAsync(runtime),
            Throws.TypeOf<RuntimeException>().With.Message.EqualTo("broken"));
    }
}
