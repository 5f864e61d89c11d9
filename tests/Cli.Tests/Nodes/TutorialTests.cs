using Keelson.Cli.Tests.Network;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: the tutorial's commands work as they are written, with real containers.</summary>
[NonParallelizable]
[Category("Long")]
internal sealed class TutorialTests
{
    /// <summary>No image can be pulled here, so busybox serves nginx's folder.</summary>
    private const string NginxStandIn = "busybox mkdir -p /usr/share/nginx/html; cd /usr/share/nginx/html; "
        + "echo '<title>Welcome to nginx!</title>' >index.html; trap exit TERM; httpd -f -vv & wait";

    private static readonly string Peers = Path.Combine(ManualPage.Root, ".peers/bin");

    [SetUp]
    public void RequirePrograms()
    {
        PacketCluster.IgnoreIfImpossible();
        if (TestContainerd.Error is { } reason)
        {
            Assert.Ignore(reason);
        }

        if (!File.Exists(Path.Combine(Peers, "kubectl")))
        {
            Assert.Ignore("eng/peers.sh has not fetched kubectl");
        }
    }

    [Test]
    public async Task Commands_OnOneMachine_PrintWhatThePageShows()
    {
        using var machine = new NetworkNamespace();
        machine.Ip(
            "link add eth0 up type veth peer name nowhere", "link set nowhere up", "address add 10.0.0.1/24 dev eth0",
            "route add default via 10.0.0.254");
        await using TestContainerd containerd = await TestContainerd.StartAsync(network: machine.Path);
        containerd.Import("docker.io/library/nginx:1.28", "/bin/sh", "-c", NginxStandIn);
        using KeelsonProcess up = PacketCluster.Start(
            machine, "up", "--data-dir", $"{containerd.Folder}/data",
            "--container-runtime-endpoint", containerd.Socket);
        await up.WaitForLineAsync("ready");
        try
        {
            ManualPage page = ManualPage.Read("docs/tutorial.md");
            string output = RunInShell(machine, containerd.Folder, page.Commands);
            Assert.That(output.Split('\n'), Is.SupersetOf(page.Output));
            Assert.That(output, Does.Contain("url:/files/hello.txt"), "the container's log");
        }
        finally
        {
            // A clean stop unmounts the volumes.
            await up.TerminateAsync();
            await up.WaitForExitAsync();
        }
    }

    /// <summary>Drops the variables of the developer's shell, such as a proxy.</summary>
    private static string RunInShell(NetworkNamespace machine, string home, IEnumerable<string> commands) =>
        machine.Execute(
            "env",
            [
                "-i", $"--chdir={home}", $"HOME={home}", $"PATH={Peers}:/usr/bin:/bin",
                "timeout", "--verbose", "180", "bash", "-eo", "pipefail", "-c", string.Join('\n', commands),
            ]);
}
