using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Keelson.Objects.RbacV1;

namespace Keelson.Cli.Tests.Network;

/// <summary>Goal: a node on the API server's machine works, and goes on when something is missing.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class OneMachineTests
{
    private PacketCluster _cluster = null!;

    private string Kubeconfig => Path.Combine(_cluster.Folder, "admin.kubeconfig");

    [SetUp]
    public async Task StartAsync()
    {
        PacketCluster.IgnoreIfImpossible();
        _cluster = new PacketCluster(isOnLoopback: true);
        await _cluster.WaitAsync();
    }

    [TearDown]
    public void Stop() => _cluster?.Dispose();

    [Test]
    public async Task APod_ReachesTheApiServerOnLoopback_AndServicesByName_AlsoWhenItIsAway()
    {
        PacketNode node = await _cluster.AddNodeAsync(_cluster.Outside, PacketCluster.RouterAddress);
        PacketPod pod = await node.AddPodAsync("a");
        string address = (await _cluster.AddServiceAsync("web", null, pod)).Spec.ClusterIP;
        await _cluster.UntilAsync(() => pod.Network.CallAsync(address, 80), static () => Does.StartWith("a "));
        await _cluster.UntilAsync(() => ReadSubjectAsync(pod), static () => Does.StartWith("CN="));

        await _cluster.Server.KillAsync();

        Assert.That(await pod.Network.CallAsync(address, 80, timeout: Calls.AnswerTimeout), Does.StartWith("a "));
        Assert.That(
            pod.Network.Execute("dig", ["+short", "@10.96.0.10", "web.default.svc.cluster.local"]).Trim(),
            Is.EqualTo(address));
        Assert.That(
            await node.Machine.GetAsync("127.0.0.1", 10249, "/metrics", Calls.AnswerTimeout),
            Does.Match("coredns_dns_requests_total [1-9]").And.Match(
                "kubeproxy_sync_proxy_rules_duration_seconds_count [1-9]"));
    }

    [Test]
    public async Task WithoutRights_TheProxySaysSo_AndIsNotHealthy()
    {
        using var proxy = KeelsonProcess.StartWrapped("nsenter", [
            $"--net={_cluster.Outside.Path}", "setpriv", "--bounding-set=-net_admin", .. KeelsonProcess.Program,
            "proxy", "--kubeconfig", Kubeconfig, "--dns", "--resolv-conf", "/dev/null"]);

        await proxy.WaitForLineAsync("this node cannot serve DNS");
        Assert.That(await proxy.WaitForLineAsync("needs the program nft"), Does.Contain("not permitted"));
        Assert.That(
            await _cluster.Outside.GetAsync("127.0.0.1", 10256, "/healthz", Calls.AnswerTimeout),
            Does.Contain(" 503 "));
    }

    [Test]
    public async Task WithAKubeletsCredentials_TheProxyWritesRules_OrSaysWhichItNeeds()
    {
        string kubelet = Path.Combine(_cluster.Folder, "kubelet.conf");
        await File.WriteAllTextAsync(kubelet, $$"""
            clusters: [{name: a, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true} }]
            users: [{name: a, user: {token: {{PacketCluster.NodeToken}} } }]
            contexts: [{name: a, context: {cluster: a, user: a} }]
            current-context: a
            """);
        string[] line = ["proxy", "--kubeconfig", kubelet, "--hostname-override", "real", "--network-policy"];
        using KeelsonProcess proxy = PacketCluster.Start(_cluster.Outside, line);
        await _cluster.UntilAsync(
            () => Task.FromResult(_cluster.Outside.Execute("nft", ["list", "ruleset"])),
            static () => Does.Contain("10.96.0.1"));

        await _cluster.Client.DeleteAsync(
            await _cluster.Client.GetAsync<ClusterRoleBinding>("", "system:keelson-network-impersonator"));
        using KeelsonProcess refused = PacketCluster.Start(_cluster.Outside, line);

        Assert.That(await refused.WaitForLineAsync("stopped"), Does.Contain("may act as system:keelson-network"));
        Assert.That(await refused.WaitForExitAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task WhereListingsFail_TheProxySaysSo_AndNoSyncFails()
    {
        string nft = Path.Combine(_cluster.Folder, "nft");
        const string Script = "#!/bin/sh\ncase \" $*\" in *' list '*) exit 1; esac\nPATH=${PATH#*:} exec nft \"$@\"";
        _cluster.Outside.Execute("sh", ["-ec", "echo \"$1\" >$0; chmod +x $0", nft, Script]);
        using var proxy = KeelsonProcess.StartWrapped("nsenter", [
            $"--net={_cluster.Outside.Path}", "env",
            $"PATH={_cluster.Folder}:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin",
            .. KeelsonProcess.Program, "proxy", "--kubeconfig", Kubeconfig]);

        Assert.That(await proxy.WaitForLineAsync("nft exited"), Does.Contain("cannot be checked"));
        await _cluster.UntilAsync(
            () => _cluster.Outside.GetAsync("127.0.0.1", 10249, "/metrics"),
            static () => Does.Match("duration_seconds_count [1-9]").And.Not.Match("sync_failures_total [1-9]"));
    }

    [Test]
    public async Task ASecondProxyOnTheMachine_LeavesTheTableAlone()
    {
        using KeelsonProcess first = PacketCluster.Start(_cluster.Outside, "proxy", "--kubeconfig", Kubeconfig);
        await _cluster.UntilAsync(
            () => _cluster.Outside.GetAsync("127.0.0.1", 10256, "/livez"), static () => Does.Contain(" 200 "));

        using KeelsonProcess second = PacketCluster.Start(_cluster.Outside, "proxy", "--kubeconfig", Kubeconfig);

        await second.WaitForLineAsync("another keelson writes this machine's rules");
    }

    [Test]
    public async Task WhereFirewallsDeny_PodsReachEachOtherAndTheApi_AlsoAfterAReload()
    {
        if (!File.Exists("/usr/sbin/iptables"))
        {
            Assert.Ignore("iptables is not installed");
        }

        const string Load = """
            nft 'flush ruleset; table inet wall { chain zone { counter reject; }
              chain in { type filter hook input priority 10; policy drop; iif lo accept; }
              chain through { type filter hook forward priority 10; jump zone; }; }'
            iptables -P FORWARD DROP; iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -j REJECT
            iptables-legacy -I FORWARD -j REJECT || true
            """;
        _cluster.Outside.Execute("sh", ["-ec", Load]);
        PacketNode node = await _cluster.AddNodeAsync(_cluster.Outside, PacketCluster.RouterAddress);
        (PacketPod client, PacketPod server) = (await node.AddPodAsync("a"), await node.AddPodAsync("b"));

        await _cluster.UntilAsync(
            () => client.Network.CallAsync(server.Addresses[0], PacketPod.Port), static () => Does.StartWith("b "));

        _cluster.Outside.Execute("sh", ["-ec", Load]);

        await _cluster.UntilAsync(
            () => client.Network.CallAsync(server.Addresses[0], PacketPod.Port), static () => Does.StartWith("b "));
        await _cluster.UntilAsync(() => ReadSubjectAsync(client), static () => Does.StartWith("CN="));
        Assert.That(
            client.Network.Execute("dig", ["+short", "@10.96.0.10", "kubernetes.default.svc.cluster.local"]),
            Does.Contain("10.96.0.1\n"));
        Assert.That(await client.Network.GetAsync(node.Addresses[0], 10256, "/livez"), Does.Not.Contain("HTTP"));
    }

    [Test]
    public async Task RangesThatOverlap_AreNamed()
    {
        _cluster.Outside.Ip("addr add 10.96.0.200/24 dev br0");
        using KeelsonProcess proxy =
            PacketCluster.Start(_cluster.Outside, "proxy", "--kubeconfig", Kubeconfig, "--dns");
        using KeelsonProcess server = PacketCluster.Start(
            _cluster.Outside, "up", "--data-dir", Path.Combine(
                _cluster.Folder, "other"), "--cluster-cidr", "10.0.0.0/8");

        await proxy.WaitForLineAsync("overlap the network of br0");
        await server.WaitForLineAsync("10.96.0.0/16 and --cluster-cidr 10.0.0.0/8 overlap");
        Assert.That(await server.WaitForExitAsync(), Is.EqualTo(2));
    }

    /// <summary>Of the certificate that the Service kubernetes shows; empty if there is no handshake.</summary>
    private static async Task<string> ReadSubjectAsync(PacketPod pod)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            using Socket socket = await pod.Network.ConnectAsync(IPEndPoint.Parse("10.96.0.1:443"), timeout.Token);
            await using var tls =
                new SslStream(new NetworkStream(socket), false, static (_, shown, _, _) => shown is not null);
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions(), timeout.Token);
            return tls.RemoteCertificate!.Subject;
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            return "";
        }
    }
}
