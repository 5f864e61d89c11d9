using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Goal: etcdctl works through both proxies, with a real etcd behind them and its users.</summary>
public sealed class ProxyTests
{
    [TestCase("gateway")]
    [TestCase("grpc-proxy")]
    [RetryOnTakenPort]
    public void Etcdctl_ThroughAProxy_HasTheRightsOfItsUser(string command)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew(
            "--bcrypt-cost=4", "--heartbeat-interval=10", "--election-timeout=50");
        string[] free = ClusterProcesses.FreeEndpoints(2);
        using RunningCommand proxy = RunningCommand.Start(PeerPrograms.Keelson(
            command, "start", $"--endpoints={free[1]},{etcd.Endpoint}", $"--listen-addr={free[0]}"));
        Assert.That(proxy.WaitForErrors("ready to proxy client requests"), () => proxy.Errors);
        Ask("user add root:secret").RequireSuccess();
        Ask("auth enable").RequireSuccess();
        Assert.That(Ask("put a 1").Errors, Does.Contain("user name is empty"));

        const string Root = "--user=root:secret";
        Ask($"put a 1 {Root}").RequireSuccess();
        string lease = Ask($"lease grant 60 {Root}").RequireSuccess().Split(' ')[1];
        Assert.That(Ask($"lease keep-alive --once {lease} {Root}").RequireSuccess(), Does.Contain("TTL(60)"));
        Ask($"snapshot save {etcd.Directory}/backup {Root}").RequireSuccess();
        using RunningCommand watch = RunningCommand.Start(
            PeerPrograms.Etcdctl, ["watch", "a", "--rev=1", Root, $"--endpoints={free[0]}"]);
        Assert.That(watch.WaitForOutput("PUT\na\n1"), () => watch.Errors);
        proxy.Terminate();
        proxy.WaitForEnd().RequireSuccess();

        ProcessResult Ask(string words) =>
            RunningCommand.Run(PeerPrograms.Etcdctl, [.. words.Split(' '), $"--endpoints={free[0]}"]);
    }
}
