using Keelson.Cli.Tests.Machines;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: trying Keelson out on a machine that runs another cluster's pods does not destroy them.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class ForeignPodsTests
{
    private const string Refusal = "such as default/cook, and two nodes cannot share a runtime";

    [Test]
    public async Task Node_OnARuntimeWithPods_StartsOnlyIfTheyAreItsOwn_OrItMayRemoveThem()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        using var machines = new LoopbackMachines();
        await using TestContainerd containerd = await TestContainerd.StartAsync();
        using CriRuntime runtime = containerd.Connect();
        string[] node = ["--container-runtime-endpoint", containerd.Socket, .. KeelsonProcess.WithoutNetwork];
        string[] up = ["up", "--api-port", "0", .. node];
        await machines.Start(1, [.. up, "--keep-pods"]).WaitForLineAsync("Ctrl+C");
        // Without a token it has no volume, whose mount a killed node would leave behind.
        await machines.RunPodAsync(1, mountsToken: false);
        await machines[1].KillAsync();
        string[] sandboxes = await ListReadyAsync(runtime);

        // Having run other pods before does not make these its own.
        Directory.CreateDirectory(Path.Combine(machines.DirectoryOf(2), "node", "pods", $"{Guid.NewGuid()}"));
        (int code, string text) = await machines.RunAsync(2, up);
        Assert.That(text, Does.Contain(Refusal));
        Assert.That(code, Is.EqualTo(1));
        await machines.UpAsync(3, ["--simulated-nodes", "0", .. KeelsonProcess.WithoutNetwork]);
        (_, text) = await machines.RunAsync(
            4, [.. await machines.CreateLineAsync(3), .. node, "--port", "0", "--hostname-override", "annex"]);
        Assert.That(text, Does.Contain(Refusal));
        (_, text) = await machines.RunAsync(
            5, [.. await machines.CreateLineAsync(3, "--master"), .. machines.FlagsOf(5)[..4], .. node]);
        Assert.That(text, Does.Contain(Refusal));
        Assert.That(Path.Combine(machines.DirectoryOf(5), "store"), Does.Not.Exist, "it has not become a member");
        Assert.That(await ListReadyAsync(runtime), Is.EqualTo(sandboxes).And.Not.Empty);

        await machines.Start(1, [.. up, "--keep-pods"]).WaitForLineAsync("Ctrl+C");
        await machines[1].KillAsync();

        await machines.Start(2, [.. up, "--take-over-runtime"]).WaitForLineAsync("Ctrl+C");
        await machines.UntilAsync("the pod's removal", async () => await ListReadyAsync(runtime) is []);
    }

    private static async Task<string[]> ListReadyAsync(CriRuntime runtime)
    {
        IReadOnlyList<RuntimeSandbox> all = await runtime.ListPodSandboxAsync("", CancellationToken.None);
        return [.. all.Where(static sandbox => sandbox.IsReady).Select(static sandbox => sandbox.Id)];
    }
}
