using System.Net;
using System.Net.Sockets;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using NUnit.Framework.Constraints;

namespace Keelson.Cli.Tests.Network;

/// <summary>
/// A cluster of network namespaces with real packets, in both families. The API server runs on the router and has no
/// controllers: tests write the objects that these would.
/// </summary>
internal sealed class PacketCluster : IDisposable
{
    public const string RouterAddress = "192.168.77.254";

    /// <summary>Of the node "real".</summary>
    public const string NodeToken = "for-the-node";

    private const string Token = "for-the-tests";

    private readonly TestLan _lan = new($"{RouterAddress}/24", "192.168.78.254/24", "fd77::fe/64", "fd78::fe/64");
    private readonly List<PacketNode> _nodes = [];
    private readonly SocketsHttpHandler _handler = new();

    /// <param name="isOnLoopback">The API server listens where <c>keelson up</c> does by default.</param>
    public PacketCluster(bool isOnLoopback = false)
    {
        string address = isOnLoopback ? "127.0.0.1" : RouterAddress;
        string tokens = Path.Combine(Folder, "tokens.csv");
        File.WriteAllText(tokens, $"{Token},tester,1,system:masters\n{NodeToken},system:node:real,2,system:nodes\n");
        Server = Start(
            Outside, "up", "--data-dir", Folder, "--simulated-nodes", "0", "--disable-controllers",
            "--disable-scheduler", "--token-auth-file", tokens, "--bind-address", address,
            "--service-cluster-ip-range", "10.96.0.0/16,fd96::/112");
        _handler.ConnectCallback = async (context, cancellation) => new NetworkStream(
            await Outside.ConnectAsync(new IPEndPoint(IPAddress.Parse(address), 6443), cancellation), ownsSocket: true);
        _handler.SslOptions.RemoteCertificateValidationCallback =
            static (_, certificate, _, _) => certificate is not null;
        var http = new HttpClient(_handler) { DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
        Client = new ApiClient(new HttpConnection(http, new Uri($"https://{address}:6443"), "tests"));
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-packets-").FullName;

    public string PodNetwork { get; init; } = "auto";

    /// <summary>A machine that is no node.</summary>
    public NetworkNamespace Outside => _lan.Router;

    public KeelsonProcess Server { get; }

    public ApiClient Client { get; }

    public static void IgnoreIfImpossible()
    {
        NetworkNamespace.IgnoreIfImpossible();
        if (!File.Exists("/usr/sbin/nft"))
        {
            Assert.Ignore("nft is not installed");
        }
    }

    public static KeelsonProcess Start(NetworkNamespace machine, params string[] arguments) =>
        KeelsonProcess.StartWrapped("nsenter", [$"--net={machine.Path}", .. KeelsonProcess.Program, .. arguments]);

    public async Task WaitAsync()
    {
        await Server.WaitForLineAsync("ready");
        await Client.CreateAsync(new ServiceAccount { Metadata = { Namespace = "default", Name = "default" } });
    }

    /// <inheritdoc cref="TestLan.Join"/>
    public void Join(NetworkNamespace member, params string[] addresses) => _lan.Join(member, addresses);

    /// <param name="link">77, that of the API server, or 78 behind the router.</param>
    public async Task<PacketNode> AddNodeAsync(int link)
    {
        int number = _nodes.Count + 1;
        var machine = new NetworkNamespace();
        string[] addresses = [$"192.168.{link}.{number}", $"fd{link}::{number}"];
        _lan.Join(machine, $"{addresses[0]}/24", $"{addresses[1]}/64");
        return await AddNodeAsync(machine, addresses);
    }

    public TestHome AddHome(int number) => new(_lan, $"192.168.77.{100 + number}/24");

    /// <summary>It has the same address in every home.</summary>
    public Task<PacketNode> AddNodeAsync(TestHome home)
    {
        var machine = new NetworkNamespace();
        home.Lan.Join(machine, "192.168.1.10/24");
        return AddNodeAsync(machine, "192.168.1.10");
    }

    public async Task<PacketNode> AddNodeAsync(NetworkNamespace machine, params string[] addresses)
    {
        int number = _nodes.Count + 1;
        string[] ranges = [$"10.244.{number}.0/24", $"fd44:0:0:{number}::/64"];
        await Client.CreateAsync(new Node
        {
            Metadata = { Name = $"node{number}" },
            Spec = { PodCIDR = ranges[0], PodCIDRs = [.. ranges] },
            Status =
            {
                Addresses =
                    [.. addresses.Select(static address => new NodeAddress { Type = "InternalIP", Address = address })],
            },
        });
        _nodes.Add(new PacketNode(this, machine, $"node{number}", addresses));
        return _nodes[^1];
    }

    /// <summary>A service with the port 80 for TCP and UDP, in both families.</summary>
    public async Task<Service> AddServiceAsync(string name, Action<ServiceSpec>? change, params PacketPod[] pods)
    {
        var service = new Service
        {
            Metadata = { Namespace = "default", Name = name },
            Spec =
            {
                IpFamilyPolicy = "RequireDualStack",
                Ports = [new() { Name = "tcp", Port = 80 }, new() { Name = "udp", Port = 80, Protocol = "UDP" }],
            },
        };
        change?.Invoke(service.Spec);
        await SetEndpointsAsync(name, pods);
        return await Client.CreateAsync(service);
    }

    public Task SetEndpointsAsync(string service, params PacketPod[] pods) =>
        SetEndpointsAsync(service, pods.Select(static pod => (pod.NodeName, pod.Addresses)));

    public async Task SetEndpointsAsync(
        string service, IEnumerable<(string NodeName, IReadOnlyList<string> Addresses)> pods)
    {
        foreach ((int index, string family) in ((string[])["IPv4", "IPv6"]).Index())
        {
            var slice = new EndpointSlice
            {
                Metadata =
                {
                    Namespace = "default",
                    Name = $"{service}-{index}",
                    Labels = new() { ["kubernetes.io/service-name"] = service },
                },
                AddressType = family,
                Ports =
                [
                    new() { Name = "tcp", Port = PacketPod.Port },
                    new() { Name = "udp", Port = PacketPod.Port, Protocol = "UDP" },
                ],
                Endpoints =
                [
                    .. pods.Select(pod => new Endpoint { Addresses = [pod.Addresses[index]], NodeName = pod.NodeName }),
                ],
            };
            await (await Client.FindAsync<EndpointSlice>("default", slice.Metadata.Name) is null
                ? Client.CreateAsync(slice) : Client.UpdateAsync(slice));
        }
    }

    /// <summary>Waits until what is read is as expected; a failure shows what the nodes have logged.</summary>
    public async Task UntilAsync<T>(Func<Task<T>> read, Func<IResolveConstraint> expected)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(45));
        T found = await read();
        while (!expected().Resolve().ApplyTo(found).IsSuccess && !timeout.IsCancellationRequested)
        {
            await Task.Delay(50);
            found = await read();
        }

        Assert.That(found, expected(), () => string.Join('\n', _nodes.Select(static node => node.Proxy.Text)));
    }

    public void Dispose()
    {
        _nodes.ForEach(static node => node.Dispose());
        Server.Dispose();
        _handler.Dispose();
        _lan.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
