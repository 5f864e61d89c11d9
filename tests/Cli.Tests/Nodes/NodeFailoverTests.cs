using System.Security.Cryptography.X509Certificates;
using Keelson.Cli.Tests.Machines;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: a node that joined by a token needs neither the token nor that master again.</summary>
[Category("Native")]
internal sealed class NodeFailoverTests
{
    [Test]
    public async Task Node_LearnsTheMasters_GoesOnAtAnother_AndWaitsWhileNoneAnswers()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        await using TestContainerd containerd = await TestContainerd.StartAsync();
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0", "--tls-san", "a.test", "--tls-san", "b.test,192.0.2.7");
        string[] flags =
        [
            "--hostname-override", "annex", "--node-ip", machines.AddressOf(4), "--port", "0",
            "--container-runtime-endpoint", containerd.Socket, .. KeelsonProcess.WithoutNetwork,
        ];
        await machines.Start(4, [.. await machines.CreateLineAsync(1), .. flags]).WaitForLineAsync("is registered");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.JoinAsync(3, line);
        using X509Certificate2 serving =
            X509CertificateLoader.LoadCertificateFromFile(Path.Combine(machines.DirectoryOf(3), "pki", "serving.crt"));
        Assert.That(serving.MatchesHostname("a.test") && serving.MatchesHostname("192.0.2.7"), "names are passed on");
        string known = Path.Combine(machines.DirectoryOf(4), "node", "masters");
        await machines.UntilAsync("learning", async () => (await File.ReadAllLinesAsync(known)).Length == 3);

        machines[1].Signal("STOP");
        await machines[4].WaitForLineAsync("\"server\":\"127.");
        await machines[1].KillAsync();
        await machines[4].KillAsync();
        machines[2].Signal("STOP");
        await machines.Start(4, ["join", .. flags]).WaitForLineAsync("no API server is ready");
        machines[2].Signal("CONT");
        await machines[4].WaitForLineAsync("is registered");
    }
}
