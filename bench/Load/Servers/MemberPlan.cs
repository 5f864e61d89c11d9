using System.Net;
using System.Net.Sockets;

namespace Keelson.Bench.Load.Servers;

/// <summary>A planned member: its name, its addresses and its initial cluster.</summary>
/// <param name="Name">Unique in its cluster.</param>
/// <param name="Peer">Where the other members reach it.</param>
/// <param name="InitialCluster">All members, as --initial-cluster wants them.</param>
internal sealed record MemberPlan(string Name, IPEndPoint Client, IPEndPoint Peer, string InitialCluster)
    : IServerPlan
{
    private const long QuotaBytes = 64L << 30;

    // Below the ports that the kernel gives to outgoing connections (net.ipv4.ip_local_port_range): one of those could
    // take the port of a member that is down.
    private const int PortsFrom = 20_000;
    private const int PortsBelow = 32_768;

    /// <summary>Plans the members of a new cluster, on free loopback ports.</summary>
    public static IReadOnlyList<MemberPlan> Make(int members, string peerScheme = "http")
    {
        IPEndPoint[] ports = FreePorts(2 * members);
        IEnumerable<int> all = Enumerable.Range(0, members);
        string cluster = string.Join(
            ',', all.Select(index => $"{NameOf(index)}={peerScheme}://{ports[(2 * index) + 1]}"));
        return
        [
            .. all.Select(index => new MemberPlan(NameOf(index), ports[2 * index], ports[(2 * index) + 1], cluster)
            {
                PeerScheme = peerScheme,
            }),
        ];
    }

    public string PeerScheme { get; init; } = "http";

    /// <summary>"new", or "existing" for a member that was added to a running cluster.</summary>
    public string State { get; init; } = "new";

    /// <summary>Readiness is polled on /readyz.</summary>
    public string? ReadyLine => null;

    /// <summary>etcd's flags, which both servers take.</summary>
    public IEnumerable<string> Arguments(string folder) =>
    [
        "--name", Name,
        "--data-dir", Path.Combine(folder, "data"),
        "--listen-client-urls", $"http://{Client}",
        "--advertise-client-urls", $"http://{Client}",
        "--listen-peer-urls", $"{PeerScheme}://{Peer}",
        "--initial-advertise-peer-urls", $"{PeerScheme}://{Peer}",
        "--initial-cluster", InitialCluster,
        "--initial-cluster-state", State,
        "--quota-backend-bytes", $"{QuotaBytes}",
        "--log-level", "warn",
    ];

    private static string NameOf(int index) => $"bench{index + 1}";

    /// <summary>Ports of the loopback interface that nobody uses.</summary>
    public static IPEndPoint[] FreePorts(int count)
    {
        // All are held at once, so that none is given twice.
        List<TcpListener> held = [];
        try
        {
            while (held.Count < count)
            {
                TcpListener listener = new(IPAddress.Loopback, Random.Shared.Next(PortsFrom, PortsBelow));
                try
                {
                    listener.Start();
                    held.Add(listener);
                }
                catch (SocketException)
                {
                    listener.Dispose();
                }
            }

            return [.. held.Select(listener => (IPEndPoint)listener.LocalEndpoint)];
        }
        finally
        {
            held.ForEach(listener => listener.Dispose());
        }
    }
}
