using System.Net;
using System.Net.Sockets;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Tests;

/// <summary>Goal: text that the API lets pass changes no path, file, command or request, and its pod is told.</summary>
public sealed class InvalidTextTests
{
    private const string Item = "'downwardAPI':{'items':[{'fieldRef':{'fieldPath':'metadata.name'},'path':";

    [Test]
    [Category("System")]
    public async Task Pod_WithBadText_WaitsWithAnEvent_AndCanBeDeleted()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        (string Volume, string Spec, string Mount, string Reason, string Message)[] cases =
        [
            (Item + @"'a\u0000b'}]}", "", "", "FailedMount", "expected a relative path"),
            (Item + "'./..data'}]}", "", "", "FailedMount", "does not begin with '..'"),
            ($@"'hostPath':{{'path':'{node.Folder}\u0000/x'}}", "", "", "FailedMount", "expected a path"),
            ("'nfs':{'server':'-V','path':'/x'}", "", "", "FailedMount", "expected a host name"),
            ("'emptyDir':{}", "", @",'subPath':'..\u0000'", "Failed", "must be a relative path"),
            ("'emptyDir':{}", @",'dnsConfig':{'options':[{'name':'a\nb'}]}", "", "FailedCreatePodSandBox", "control"),
        ];
        await Task.WhenAll(cases.Select(async (one, index) =>
        {
            Pod pod = await node.RunWithAsync($"p{index}", one.Volume, one.Spec, one.Mount);
            Assert.That((await node.Cluster.EventAsync($"p{index}", one.Reason)).Message, Does.Contain(one.Message));
            await node.DeleteAsync(pod);
        }));
    }

    [TestCase("", "a\r\nX-Other: b")]
    [TestCase("user@127.0.0.1", "a")]
    [CancelAfter(30_000)]
    public async Task Probe_WithBadText_FailsWithoutARequest(string host, string header, CancellationToken stop)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var get = new HTTPGetAction { Host = host, Port = ((IPEndPoint)listener.LocalEndpoint).Port };
        get.HttpHeaders = [new() { Name = "X-Own", Value = header }];
        using var prober = new NetworkProber(null!, TimeProvider.System);
        ProbeAnswer result = await prober.ProbeAsync(new(new(), "1", "127.0.0.1"), new() { HttpGet = get }, stop);
        Assert.That(result.Output, Does.StartWith("expected "));
        Assert.That(listener.Pending(), Is.False);
    }

    [Test]
    public void Name_ThatIsNoSingleEntry_GivesNoPath([Values("", "..", "/etc", "a/b")] string name)
    {
        Assert.That(() => new PodFolder("/data", name), Throws.TypeOf<InvalidTextException>());
        Assert.That(() => new PodFolder("/data", "uid").VolumeOf(name), Throws.TypeOf<InvalidTextException>());
        Assert.That(FileSystemType.IsValid(name), Is.False);
    }
}
