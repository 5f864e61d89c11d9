using System.Net;
using Keelson.Processes;

namespace Keelson.Bench.Load.Servers;

/// <summary>A planned member: its name, its addresses and its initial cluster.</summary>
/// <param name="Name">Unique in its cluster.</param>
/// <param name="Peer">Where the other members reach it.</param>
/// <param name="InitialCluster">All members, as --initial-cluster wants them.</param>
internal sealed record MemberPlan(string Name, IPEndPoint Client, IPEndPoint Peer, string InitialCluster)
    : IServerPlan
{
    private const long QuotaBytes = 64L << 30;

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
    public static IPEndPoint[] FreePorts(int count) =>
        [.. Enumerable.Range(0, count).Select(static _ => new IPEndPoint(IPAddress.Loopback, LoopbackPort.FindFree()))];
}
