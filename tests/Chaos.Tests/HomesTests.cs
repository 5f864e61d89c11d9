using Keelson.Chaos.Masters;
using Keelson.Chaos.Masters.Machines;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>
/// Goal: nodes with the same address behind NATs work as any others, also after faults. Method: whole programs in
/// network namespaces, with the real kubectl and containerd. Times are printed, and not judged.
/// </summary>
[NonParallelizable]
internal sealed class HomesTests
{
    [TestCase(0, Category = "Long", TestName = "Nodes_BehindNats_AreReachedByEachMaster_AndByEachOthersPods")]
    [TestCase(1, Category = "Slow", TestName = "Nodes_AlsoBehindABalancerOrAProxy_OutliveEachMaster")]
    public async Task RunAsync(int rounds)
    {
        string kubectl = Path.GetFullPath($"{TestContext.CurrentContext.TestDirectory}/../../../../.peers/bin/kubectl");
        string? obstacle = Sandbox.UnsupportedReason ?? NodeRuntime.UnsupportedReason
            ?? (File.Exists(kubectl) ? null : "eng/peers.sh has not fetched kubectl");
        if (obstacle is not null)
        {
            Assert.Ignore(obstacle);
        }

        string folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;
        string[] words =
        [
            "homes", $"--rounds={rounds}", $"--folder={folder}", $"--kubectl={kubectl}",
            $"--program={string.Join(' ', ChaosRunTests.Program.SkipLast(1))}",
        ];
        List<string> lines = [];

        int code = await MastersCommands.RunInSandboxAsync(words, folder, lines.Add, CancellationToken.None);

        await TestContext.Out.WriteLineAsync(string.Join('\n', lines));
        Assert.That(code, Is.Zero, string.Join('\n', lines.TakeLast(3)));
    }
}
