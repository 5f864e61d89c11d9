using System.Net;
using Keelson.Rpc.Health;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Hooks, gRPC probes, last words and long logs of real containers.</summary>
public sealed partial class ContainerNodeTests
{
    [Test]
    public async Task GrpcProbe_AsksTheHealthService()
    {
        var health = new HealthService();
        health.Set("", HealthCheckResponse.Types.ServingStatus.NotServing);
        var router = new Router();
        health.AddTo(router);
        var options = new RpcServerOptions { Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0))] };
        await using var server = new RpcServer(options, router);
        await server.StartAsync();
        int port = ((IPEndPoint)server.EndPoints[0]).Port;
        await _cluster.RunAsync(Node, "doctor", Container(
            "sleep 100", $",'readinessProbe':{{'grpc':{{'port':{port}}},'periodSeconds':1}}") + ",'hostNetwork':true");
        await _cluster.EventAsync(
            "doctor", "Unhealthy", "Readiness probe failed: service unhealthy (responded with \"NOT_SERVING\")");
        health.Set("", HealthCheckResponse.Types.ServingStatus.Serving);
        await _cluster.UntilAsync("doctor", static pod => pod?.Status.ContainerStatuses?[0].Ready == true);
        await server.StopAsync(TimeSpan.Zero);
        await _cluster.EventAsync("doctor", "Unhealthy", "Readiness probe failed: timeout: failed to connect service");
    }

    [Test]
    public async Task Hooks_RunAfterTheStart_AndBeforeTheEnd()
    {
        string folder = Path.Combine(_containerd.Folder, "hooks");
        const string Hooks = ",'volumeMounts':[{'name':'out','mountPath':'/out'}],'lifecycle':{"
            + "'postStart':{'exec':{'command':['sh','-c','echo started >> /out/log']}},"
            + "'preStop':{'exec':{'command':['sh','-c','echo stopping >> /out/log']}}}";
        await _cluster.RunAsync(Node, "crew", Container(
            "end() { echo ended >> /out/log; exit 0; }; trap end TERM; while true; do sleep 0.1; done", Hooks)
            + $",'volumes':[{{'name':'out','hostPath':{{'path':'{folder}','type':'DirectoryOrCreate'}}}}]");
        Pod pod = await _cluster.UntilAsync("crew", static pod => pod?.Status.Phase == "Running");
        // The hook is cut off when the grace period ends, and a busy machine needs seconds to start it.
        await _cluster.Client.DeleteAsync(pod, new Objects.MetaV1.DeleteOptions { GracePeriodSeconds = 30 });
        await _cluster.UntilAsync("crew", static pod => pod is null);
        Assert.That(await File.ReadAllLinesAsync(Path.Combine(folder, "log")), Is.EqualTo(new[]
        {
            "started", "stopping", "ended",
        }));
    }

    [Test]
    public async Task FailedStartHook_EndsTheContainer()
    {
        await _cluster.RunAsync(Node, "novice", Container(
            "sleep 100", ",'lifecycle':{'postStart':{'exec':{'command':['sh','-c','echo no; exit 4']}}}"));
        await _cluster.WaitingAsync("novice", "CrashLoopBackOff");
        await _cluster.EventAsync("novice", "FailedPostStartHook", "PostStartHook failed");
        await _cluster.EventAsync("novice", "Killing", "FailedPostStartHook");
        Pod pod = await _cluster.Client.GetAsync<Pod>("default", "novice");
        Assert.That(pod.Status.ContainerStatuses![0].LastState.Terminated!.ExitCode, Is.EqualTo(137));
    }

    [Test]
    public async Task LastWords_AreTheEndOfTheFile_OrOfTheLog()
    {
        const string Fallback = ",'terminationMessagePolicy':'FallbackToLogsOnError'";
        await _cluster.RunAsync(Node, "poet", Container("seq 1 100; exit 3", Fallback, "Never"));
        await _cluster.RunAsync(Node, "clerk", Container("seq 1 100", Fallback, "Never"));
        await _cluster.RunAsync(Node, "bard", Container(
            "seq 1 2000 > /dev/termination-log; exit 3", Fallback, "Never"));
        Assert.That(await LastWordsAsync("poet"), Is.EqualTo(
            string.Concat(Enumerable.Range(21, 80).Select(static number => $"{number}\n"))));
        Assert.That(await LastWordsAsync("clerk"), Is.Empty);
        Assert.That(await LastWordsAsync("bard"), Has.Length.EqualTo(4096).And.EndsWith("\n1999\n2000\n"));
    }

    [Test]
    public async Task LongLog_IsRotated_AndReadAfterwards()
    {
        // One long line, so that no rotation comes in the middle of the output.
        const string Script = "printf %012000d 0; echo; while [ ! -e /end/now ]; do sleep 0.1; done; "
            + "rm /end/now; echo last; exit 1";
        string folder = Path.Combine(_containerd.Folder, "end");
        await _cluster.RunAsync(Node, "scribe", Container(
            Script, ",'volumeMounts':[{'name':'end','mountPath':'/end'}]", "OnFailure")
            + $",'volumes':[{{'name':'end','hostPath':{{'path':'{folder}','type':'DirectoryOrCreate'}}}}]");
        Pod pod = await _cluster.UntilAsync("scribe", static pod => pod?.Status.Phase == "Running");
        string logs = Path.Combine(
            _containerd.Folder, "logs", $"default_scribe_{pod.Metadata.Uid}", "main");
        Assert.That(() => Directory.GetFiles(logs), Has.Length.EqualTo(2).After(10_000, 50));
        // containerd creates the new file before it stops writing to the old one.
        string rotated = Directory.GetFiles(logs, "0.log.2*").Single();
        Assert.That(() => _containerd.HasOpen(rotated), Is.False.After(10_000, 50));
        await File.WriteAllTextAsync(Path.Combine(folder, "now"), "");
        await _cluster.UntilAsync("scribe", static pod => pod?.Status.ContainerStatuses?[0].RestartCount == 1);
        Assert.That(await _cluster.ReadLogAsync("scribe", "previous=true"), Is.EqualTo("last\n"));
    }

    private async Task<string> LastWordsAsync(string name)
    {
        Pod pod = await _cluster.UntilAsync(name, static pod => pod?.Status.Phase is "Failed" or "Succeeded");
        return pod.Status.ContainerStatuses![0].State.Terminated!.Message;
    }
}
