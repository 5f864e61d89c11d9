using System.Text.RegularExpressions;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: a master behind a 1:1 NAT and a node behind a home's router are set up with one line each.</summary>
internal sealed partial class RemoteNodePageTests : PageFixture
{
    private const string Page = "docs/kubernetes/remote-nodes.md";
    private const string Heading = "Nodes in other networks";
    private const string WireGuard = "docs/kubernetes/wireguard.md";
    private const string Configuration = "docs/kubernetes/configuration.md";
    private const string Security = "docs/operations/security.md";
    private const string PodNetwork = "The pod network";

    /// <summary>The home reaches only the public address, and the master's own network does not reach that.</summary>
    private const string Routers = """
        table ip routers {
          chain inward { type nat hook prerouting priority dstnat; iifname "m2" ip daddr 203.0.113.7 dnat to 10.0.0.1; }
          chain outward { type nat hook postrouting priority srcnat; iifname "m2" masquerade fully-random; }
          chain pass {
            type filter hook forward priority filter; policy drop;
            iifname "lan" oifname "lan" accept
            ct status dnat accept
          }
        }
        """;

    [Test]
    [Follows(Page, Heading)]
    [Follows(Security, PodNetwork)]
    public void Node_BehindARouter_JoinsAMasterAtItsPublicAddress()
    {
        (PageMachine master, PageMachine node) = (BootWithTunnels(), BootWithTunnels());
        Switch.Ip("link set m2 nomaster", "address add 192.168.1.1/24 dev m2");
        Switch.Set("ipv4/ip_forward", "1");
        Switch.Execute("nft", ["--file", "-"], Routers);
        node.Run(
            "ip address flush eth0", "ip address add 192.168.1.10/24 dev eth0", "ip route add default via 192.168.1.1");

        string founded = master.Run(ManualPage.Read(Page).Section(Heading).Commands);
        Assert.That(founded, Does.Contain("does not reach itself at 203.0.113.7:6443"));
        Assert.That(node.Run(JoinLine().Match(founded).Value), Does.Contain("this node reaches 203.0.113.7:6443"));
        Assert.That(master.Run("keelson kubeconfig"), Does.Contain("server: https://203.0.113.7:6443"));
        master.Run(
            """kubectl run far --image localhost/shell:1 --overrides '{"spec": {"nodeName": "m2"}}'""",
            """kubectl run near --image localhost/shell:1 --overrides '{"spec": {"nodeName": "m1"}}'""",
            "kubectl wait pod far near --for condition=Ready --timeout 100s");

        const string CallApi = "busybox nc -w 2 10.96.0.1 443 -e busybox true";
        master.Await($"kubectl exec far -- sh -c '{CallApi}' && kubectl exec near -- sh -c '{CallApi}'");
        const string PingNear =
            "kubectl exec far -- busybox ping -c 1 -W 1 $(kubectl get pod near -o jsonpath={.status.podIP})";
        master.Await(PingNear);
        master.Run(ManualPage.Read(Security).Section(PodNetwork).Commands);
        master.Await(PingNear);
        master.Await(@"keelson status | grep -E '^m2 +node +ok .* tunnel$'");
        Assert.That(node.Run("keelson status"), Does.Contain("1 of 1 ready: 203.0.113.7:6443"));

        // The node starts again with what it has learnt, and without its join line.
        node.Run("systemctl restart keelson");
        master.Await($"kubectl exec far -- sh -c '{CallApi}'");
    }

    [Test]
    [Follows(WireGuard, "Changing over")]
    [Follows(Configuration, "Settings of the cluster")]
    public void Cluster_ChangesOverToWireGuard_UnlessItsPortIsClosed()
    {
        (PageMachine master, PageMachine node) = (BootWithTunnels(), BootWithTunnels());
        node.Run(JoinLine().Match(master.Run("keelson setup")).Value);
        master.Run(
            """kubectl run far --image localhost/shell:1 --overrides '{"spec": {"nodeName": "m2"}}'""",
            """kubectl run near --image localhost/shell:1 --overrides '{"spec": {"nodeName": "m1"}}'""",
            "kubectl wait pod far near --for condition=Ready --timeout 100s");
        const string Ping =
            "kubectl exec far -- busybox ping -c 1 -W 1 $(kubectl get pod near -o jsonpath={.status.podIP})";
        string[] change = [.. ManualPage.Read(WireGuard).Section("Changing over").Commands];

        master.Replacements["config set "] = "config set --soak 1s ";
        master.Replacements["config unset "] = "config unset --soak 1s ";
        node.Run("nft 'add table ip closed; add chain ip closed in { type filter hook input priority 0; }'");
        node.Run("nft add rule ip closed in udp dport 8473 drop");
        master.Run($"systemd-run --unit change {change[0]}");
        for (int wait = 0; wait < 3; wait++)
        {
            // The change takes longer to fail than one command may take here.
            master.Try("while systemctl is-active --quiet change; do sleep 1; done");
        }

        Assert.That(master.Try("keelson config set").Errors, Does.Contain("WireGuard does not connect"));
        master.Await(Ping);
        node.Run("test -z \"$(wg show interfaces)\"", "nft delete table ip closed");

        master.Run(change);
        master.Await(Ping);
        Assert.That(node.Run("keelson config"), Does.Match("pod-network +wireguard +the cluster"));
        Assert.That(master.Run("keelson status"), Does.Contain("no pair of nodes needs a relay"));
        Assert.That(master.Run("kubectl get pods -o jsonpath={..restartCount}"), Is.EqualTo("0 0\n"));
        master.Run(ManualPage.Read(Configuration).Section("Settings of the cluster").Commands);
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();
}
