using Keelson.Hosting.Nodes;

namespace Keelson.Hosting.Tests.Nodes;

/// <summary>Goal: a start checks its runtime once, and never relies on an old result.</summary>
internal sealed class RuntimeCheckTests : HostFixture
{
    [TestCase(0, "does not exist")]
    [TestCase(60, "nothing listens")]
    public async Task EarlyResult_IsUsedOnce_WhileItIsRecent(int seconds, string first)
    {
        string socket = Path.Combine(Root, "cri.sock");
        var check = new RuntimeCheck(new MachineNodeOptions("n1", socket), Clock);
        await check.RunEarlyAsync(default);
        await File.WriteAllTextAsync(socket, "");
        Clock.Advance(TimeSpan.FromSeconds(seconds));
        await Assert.ThatAsync(() => check.RunAsync(default), Throws.Exception.Message.Contains(first));
        await Assert.ThatAsync(() => check.RunAsync(default), Throws.Exception.Message.Contains("nothing listens"));
    }
}
