using System.Net;
using System.Net.Sockets;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;

namespace Keelson.NodeAgent.Tests.Probes;

/// <summary>Goal: a probe asks what the kubelet's would, and always has a response.</summary>
public sealed class NetworkProberTests
{
    // A pod has no address while its sandbox ends, and its containers may run a moment longer.
    [TestCase("'httpGet':{'port':80}")]
    [TestCase("'httpGet':{'port':80,'host':'no host'}")]
    [TestCase("'grpc':{'port':80}")]
    public async Task Probe_WithoutAnAddress_Fails(string action)
    {
        var runtime = new SimulatedRuntime("skerry", IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        using var prober = new NetworkProber(runtime, TimeProvider.System);
        Container container = TestPods.Of(
            "sloop", $"'containers':[{{'name':'main','image':'x','livenessProbe':{{{action}}}}}]").Spec.Containers![0];
        ProbeAnswer response = await prober.ProbeAsync(
            new ProbeTarget(container, "1", Address: ""), container.LivenessProbe!, CancellationToken.None);
        Assert.That(response.IsSuccess, Is.False);
    }

    [Test]
    public async Task Command_OfAProbeButNotOfAHook_HasItsVariablesExpanded()
    {
        const string Exec = "{'exec':{'command':['-p=$(PORT)','$(POD)','$(NONE)','$$(PORT)']}}";
        Container container = TestPods.Of($"'containers':[{{'name':'main','image':'x','livenessProbe':{Exec},"
            + $"'lifecycle':{{'preStop':{Exec}}},'env':[{{'name':'PORT','value':'70'}},"
            + "{'name':'POD','valueFrom':{'fieldRef':{'fieldPath':'metadata.name'}}}]}]").Spec.Containers![0];
        List<string> commands = [];
        using var prober = new NetworkProber(
            ScriptedRuntime.Of((_, arguments) =>
            {
                commands.Add(string.Join(' ', (IEnumerable<string>)arguments[1]!));
                return Task.FromResult(new ExecSyncResult(0, ""));
            }),
            TimeProvider.System);
        var target = new ProbeTarget(container, "1", Address: "");
        await prober.ProbeAsync(target, container.LivenessProbe!, default);
        await prober.RunHookAsync(target, container.Lifecycle!.PreStop!, default);
        Assert.That(commands, Is.EqualTo(["-p=70  $(NONE) $(PORT)", "-p=$(PORT) $(POD) $(NONE) $$(PORT)"]));
    }

    [Test]
    public async Task Header_AboutContent_IsSent()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var get = new HTTPGetAction { Port = ((IPEndPoint)listener.LocalEndpoint).Port };
        get.HttpHeaders =
        [
            new() { Name = "Content-Type", Value = "application/json" },
            new() { Name = "Content-Length", Value = "9" },
        ];
        using var http = new HttpGet();
        Task<ProbeAnswer> probing = http.ProbeAsync(new ProbeTarget(new Container(), "1", "127.0.0.1"), get, default);
        using TcpClient client = await listener.AcceptTcpClientAsync();
        await client.GetStream().WriteAsync("HTTP/1.1 204 OK\r\n\r\n"u8.ToArray());
        using var request = new StreamReader(client.GetStream());
        Assert.That((await probing).IsSuccess);
        Assert.That(await request.ReadToEndAsync(), Does.Contain("\r\nContent-Type: application/json\r\n"));
    }

    [Test]
    public async Task Hook_ForAServerWithoutTls_IsSentAgainWithoutCredentials()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var get = new HTTPGetAction { Scheme = "HTTPS", Port = ((IPEndPoint)listener.LocalEndpoint).Port };
        get.HttpHeaders = [new() { Name = "Authorization", Value = "secret" }, new() { Name = "A", Value = "café" }];
        using var prober =
            new NetworkProber(ScriptedRuntime.Of(static (_, _) => Task.CompletedTask), TimeProvider.System);
        Task<string> hook = prober.RunHookAsync(new(new(), "1", "127.0.0.1"), new() { HttpGet = get }, limit.Token);
        using TcpClient first = await listener.AcceptTcpClientAsync(limit.Token);
        await first.GetStream().WriteAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());
        using TcpClient second = await listener.AcceptTcpClientAsync(limit.Token);
        await second.GetStream().WriteAsync("HTTP/1.1 204 OK\r\n\r\n"u8.ToArray());
        using var request = new StreamReader(second.GetStream());
        Assert.That(await hook, Is.Empty);
        Assert.That(
            await request.ReadToEndAsync(),
            Does.Contain("kube-lifecycle/").And.Contain("café").And.Not.Contain("secret"));
    }
}
