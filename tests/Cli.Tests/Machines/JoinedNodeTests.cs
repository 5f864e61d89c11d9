using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: a node joins, returns after restarts and rotations, and leaves within its budgets.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class JoinedNodeTests
{
    [Test]
    public async Task Node_Joins_RunsAPod_AndLeavesWhenItsBudgetAllows()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        using var machines = new LoopbackMachines();
        await using TestContainerd containerd = await TestContainerd.StartAsync();
        await machines.UpAsync(1, ["--simulated-nodes", "0", .. KeelsonProcess.WithoutNetwork]);
        string[] line = await machines.CreateLineAsync(1);
        string[] own = ["--container-runtime-endpoint", containerd.Socket, "--port", "0"];
        await machines.Start(2, [.. line, .. own, "--hostname-override", "annex"]).WaitForLineAsync("is registered");
        ApiClient client = machines.ClientOf(1);
        await machines.RunPodAsync(1);
        (_, string text) =
            await machines.RunAsync(3, [.. line, "--hostname-override", "annex", "--node-ip", "127.0.0.3"]);
        Assert.That(text, Does.Contain("the cluster has a machine named annex"));

        string[] FilesWithToken() => Array.FindAll(
            Directory.GetFiles(machines.DirectoryOf(2)),
            file => new FileInfo(file).Length is > 0 and < 100_000 && File.ReadAllText(file).Contains(line[3]));
        Assert.That(FilesWithToken(), Is.Empty);

        await machines.RunAsync(1, "token", "delete", line[3]);
        await machines[2].KillAsync();
        // Earlier releases kept the token in this file.
        await File.WriteAllTextAsync($"{machines.DirectoryOf(2)}/bootstrap.kubeconfig", $"token: {line[3]}");
        await machines.Start(2, ["join", .. own]).WaitForLineAsync("node annex is registered");
        Assert.That(FilesWithToken(), Is.Empty);
        client = await MissRotationAsync(machines, own);
        await ReturnWithARefusedCertificateAsync(machines, own);
        PodDisruptionBudget budget = await client.CreateAsync(new PodDisruptionBudget
        {
            Metadata = { Namespace = "default", Name = "all" },
            Spec = { Selector = new(), MinAvailable = 1 },
        });
        (_, text) = await machines.RunAsync(1, "leave", "annex", "--timeout", "1s");
        Assert.That(text, Does.Contain("annex still has default/cook (kept by its disruption budget)"));

        await client.DeleteAsync(budget);
        (int code, text) = await machines.RunAsync(1, "leave", "annex");
        Assert.That(code, Is.Zero, text);
        Assert.That(await machines[2].WaitForExitAsync(), Is.Zero, machines[2].Text);
        Assert.That((await client.ListAsync<Node>()).Items, Is.Empty);
        Assert.That(Directory.GetFiles(machines.DirectoryOf(2)).Select(Path.GetFileName), Is.EqualTo(["machine.lock"]));
    }

    [Test]
    public async Task Join_WhoseNameIsRefused_DoesNotTakeItLaterByItself()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        using var machines = new LoopbackMachines();
        await using TestContainerd containerd = await TestContainerd.StartAsync();
        await machines.UpAsync(1, ["--simulated-nodes", "0", .. KeelsonProcess.WithoutNetwork]);
        Dictionary<string, string> autonomous = new() { ["node.keelson/autonomous"] = "true" };
        await machines.ClientOf(1).CreateAsync(new Node { Metadata = { Name = "shop", Annotations = autonomous } });
        string[] line = await machines.CreateLineAsync(1);
        string[] own = ["--container-runtime-endpoint", containerd.Socket, "--port", "0", "--hostname-override=shop"];
        await machines.ExpectAsync(2, [.. line, .. own], 2, "the name of an autonomous node", "joining again");

        await machines.ClientOf(1).DeleteAsync<Node>("", "shop");

        await machines.ExpectAsync(2, ["join", .. own], 1, "the node has no certificate yet", "join again");
        await machines.Start(2, [.. line, .. own]).WaitForLineAsync("node shop is registered");
    }

    /// <summary>A restore from before an unfinished rotation leaves a node with such a certificate.</summary>
    private static async Task ReturnWithARefusedCertificateAsync(LoopbackMachines machines, string[] own)
    {
        await machines[2].KillAsync();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 stranger =
            new CertificateRequest("O=system:nodes, CN=system:node:annex", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        await File.WriteAllTextAsync(
            Path.Combine(machines.DirectoryOf(2), "node.kubeconfig.pem"),
            $"{stranger.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");

        Assert.That((await machines.RunAsync(2, "status")).Text, Does.Contain("the masters refuse its certificate"));
        await machines.Start(2, [.. await machines.CreateLineAsync(1), .. own]).WaitForLineAsync("annex is registered");
    }

    /// <returns>A client with the new CAs.</returns>
    private static async Task<ApiClient> MissRotationAsync(LoopbackMachines machines, string[] own)
    {
        await machines[2].KillAsync();
        // The node controller would take most of a minute to notice.
        Node node = await machines.ClientOf(1).GetAsync<Node>("", "annex");
        node.Status.Conditions!.Find(static condition => condition.Type == "Ready")!.Status = "Unknown";
        await machines.ClientOf(1).UpdateStatusAsync(node);
        (int code, string text) = await machines.RunAsync(1, "rotate", "cas", "--force");
        Assert.That(code, Is.Zero, text);
        Assert.That((await machines.RunAsync(2, "status")).Text, Does.Contain("CAs were rotated while it was away"));

        await machines.UpAsync(4, ["--simulated-nodes", "0", .. KeelsonProcess.WithoutNetwork]);
        (_, text) = await machines.RunAsync(2, [.. await machines.CreateLineAsync(4), .. own]);
        Assert.That(text, Does.Contain("has joined another cluster"));
        await machines[4].KillAsync();

        await machines.Start(2, [.. await machines.CreateLineAsync(1), .. own]).WaitForLineAsync("annex is registered");
        Pod pod = await machines.ClientOf(1).GetAsync<Pod>("default", "cook");
        Assert.That(pod.Status.ContainerStatuses![0].RestartCount, Is.Zero);
        return machines.ClientOf(1);
    }
}
