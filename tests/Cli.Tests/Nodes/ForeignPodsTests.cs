using Keelson.Cli.Tests.Machines;
using Keelson.Client;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Containers;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: trying Keelson out on a machine that runs another cluster's pods does not destroy them.</summary>
[NonParallelizable]
[Category("Long")]
internal sealed class ForeignPodsTests
{
    private const string Refusal = "runs pods of another cluster, such as default/cook";

    [Test]
    public async Task NewNode_OnARuntimeWithPods_StartsOnlyIfItKnowsThem_OrMayRemoveThem()
    {
        if (TestContainerd.Fault is { } fault)
        {
            Assert.Ignore(fault);
        }

        using var machines = new LoopbackMachines();
        await using TestContainerd containerd = await TestContainerd.StartAsync();
        using CriRuntime runtime = containerd.Connect();
        string[] node = ["--container-runtime-endpoint", containerd.Socket, .. KeelsonProcess.WithoutNetwork];
        string[] up = ["up", "--api-port", "0", .. node];
        await machines.Start(1, [.. up, "--keep-pods"]).WaitForLineAsync("Ctrl+C");
        await RunPodAsync(machines, machines.ClientOf(1));
        await machines[1].KillAsync();
        string[] sandboxes = await ListReadyAsync(runtime);

        (int code, string text) = await machines.RunAsync(2, up);
        Assert.That(text, Does.Contain(Refusal));
        Assert.That(code, Is.EqualTo(1));
        await machines.UpAsync(3, ["--simulated-nodes", "0", .. KeelsonProcess.WithoutNetwork]);
        (_, text) = await machines.RunAsync(
            4, [.. await machines.CreateLineAsync(3), .. node, "--port", "0", "--hostname-override", "annex"]);
        Assert.That(text, Does.Contain(Refusal));
        Assert.That(await ListReadyAsync(runtime), Is.EqualTo(sandboxes).And.Not.Empty);

        // As after a restore: the store knows the pod, but the node's files are gone.
        Directory.Delete(Path.Combine(machines.DirectoryOf(1), "node"), recursive: true);
        await machines.Start(1, [.. up, "--keep-pods"]).WaitForLineAsync("Ctrl+C");
        await machines[1].KillAsync();

        await machines.Start(2, [.. up, "--take-over-runtime"]).WaitForLineAsync("Ctrl+C");
        await machines.UntilAsync("the pod's removal", async () => await ListReadyAsync(runtime) is []);
    }

    private static async Task<string[]> ListReadyAsync(CriRuntime runtime)
    {
        IReadOnlyList<RuntimeSandbox> all = await runtime.ListPodSandboxAsync("", CancellationToken.None);
        return [.. all.Where(static one => one.IsReady).Select(static one => one.Id)];
    }

    private static async Task RunPodAsync(LoopbackMachines machines, ApiClient client)
    {
        var pod = new Pod { Metadata = { Name = "cook", Namespace = "default" } };
        pod.Spec.Containers = [new() { Name = "main", Image = TestContainerd.Image, Command = ["sleep", "1000"] }];
        pod.Spec.AutomountServiceAccountToken = false;
        pod.Spec.TerminationGracePeriodSeconds = 1;
        await machines.UntilAsync("the pod's creation", async () => await client.CreateAsync(pod) is not null);
        await machines.UntilAsync(
            "the pod's start", async () => (await client.GetAsync<Pod>("default", "cook")).Status.Phase == "Running");
    }
}
