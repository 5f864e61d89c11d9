using System.Net;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>A TCP load balancer and an HTTP proxy on the public network, and nodes that reach nothing else.</summary>
internal sealed class NarrowWays : IDisposable
{
    public const int NodeCount = 2;

    private const int BalancerPort = 7443;
    private const int ProxyPort = 3128;

    private readonly Testbed _testbed;
    private readonly SupervisedProcess _balancer;
    private readonly SupervisedProcess _proxy;

    public NarrowWays(Testbed testbed)
    {
        _testbed = testbed;
        string masters = string.Join(',', testbed.Masters.Select(static master => $"{master.Machine.Address}:6443"));
        string settings = Path.Combine(Sandbox.Folder, "proxy.conf");
        File.WriteAllText(settings, $"Listen {Proxy.Address}\nPort {Proxy.Port}\nTimeout 600\nMaxClients 100\n");
        // The store's gateway forwards bytes, whatever they are, to one server after the other.
        _balancer = new SupervisedProcess(
            "the load balancer",
            $"{Sandbox.Folder}/balancer.log",
            () => [.. testbed.Program, "gateway", "start", $"--listen-addr={Balancer}", $"--endpoints={masters}"]);
        _proxy = new SupervisedProcess(
            "the proxy", $"{Sandbox.Folder}/proxy.log", () => ["tinyproxy", "-d", "-c", settings]);
    }

    private IPEndPoint Balancer => new(_testbed.Network.Gateway, BalancerPort);

    private IPEndPoint Proxy => new(_testbed.Network.Gateway, ProxyPort);

    /// <returns>The node behind the load balancer.</returns>
    public async Task<TestMachine> JoinAsync()
    {
        _balancer.Start();
        _proxy.Start();
        string[] line = ["join", $"{Balancer}", .. _testbed.CreateJoinArguments()[2..]];
        TestMachine balanced = await _testbed.AddNodeAsync(line, machine => machine.Home!.AllowOnly(Balancer));
        TestMachine proxied = await _testbed.AddNodeAsync(_testbed.CreateJoinArguments(), machine =>
        {
            machine.Home!.AllowOnly(Proxy);
            machine.Variables =
            [
                $"https_proxy=http://{Proxy}", "HTTPS_PROXY=", "http_proxy=", "HTTP_PROXY=", "all_proxy=", "ALL_PROXY=",
                "no_proxy=", "NO_PROXY=",
            ];
        });
        // A shell there lacks the service's variables, so the command must find the proxy by itself. It also reports,
        // rightly, that pods there reach neither other nodes nor the API's Service.
        string allReady = $"{_testbed.Masters.Count} of {_testbed.Masters.Count} ready";
        await Polling.UntilAsync(
            "`keelson status` reaches the masters behind the proxy",
            async _ => await RecoveryCheck.ReadStatusAsync(proxied) is { } status
                && !status.Contains(allReady, StringComparison.Ordinal)
                    ? throw new IOException(status)
                    : true);
        return balanced;
    }

    public void Dispose()
    {
        _balancer.Dispose();
        _proxy.Dispose();
    }
}
