using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Network.WireGuard;

/// <summary>
/// Chooses the way to each peer: directly while it is heard there, otherwise through a peer that is. A node decides by
/// what its own devices hear, so the two ends need not agree, and need no API server.
/// </summary>
internal sealed class MeshPaths
{
    private const int RelaysMax = 16;

    /// <summary>A peer that has been quiet for this long is pinged.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);

    public PeerSearch Direct { get; } = new();

    public PeerSearch Relayed { get; } = new() { KeepsToCandidates = true };

    /// <summary>The step of the direct device, which comes first.</summary>
    public List<PeerChange> StepDirect(MeshPlan plan, DeviceListing device, DateTimeOffset now) =>
        Direct.Step(Want(plan, static keys => keys.Direct, static peer => peer.Endpoints), device.Peers, now);

    /// <summary>
    /// Masters are tried first, because a relay can drop what it carries. A node of the own network seldom reaches
    /// more than this one does.
    /// </summary>
    public List<PeerChange> StepRelayed(MeshPlan plan, DeviceListing device, DateTimeOffset now)
    {
        IPAddress[] relays =
        [
            .. plan.Peers.Where(peer => IsDirect(peer, now))
                .OrderBy(static peer => (!peer.IsMaster, peer.IsNear))
                .ThenBy(peer => Hash64.Compute(Encoding.UTF8.GetBytes($"{plan.Own.Name} {peer.Name}")))
                .Take(RelaysMax).Select(static peer => peer.LinkAddress),
        ];
        IReadOnlyList<IPEndPoint>? CandidatesOf(MeshNode peer) =>
            IsDirect(peer, now) ? null : Array.ConvertAll(relays, relay => new IPEndPoint(relay, peer.RelayPort));
        return Relayed.Step(Want(plan, static keys => keys.Relayed, CandidatesOf), device.Peers, now);
    }

    public bool IsDirect(MeshNode peer, DateTimeOffset now) => Direct.SilenceOf(peer.Keys!.Direct, now) is not null;

    public bool IsRelayed(MeshNode peer, DateTimeOffset now) =>
        !IsDirect(peer, now) && Relayed.SilenceOf(peer.Keys!.Relayed, now) is not null;

    /// <summary>
    /// The peers whose own addresses lie in this machine's networks, but which are not heard from there. Many sites use
    /// the same private network, so here those addresses may be any device's.
    /// </summary>
    public IEnumerable<(string Node, IPAddress Address)> FindMisleading(MeshPlan plan, DateTimeOffset now)
    {
        bool IsElsewhere(MeshNode peer) => IsDirect(peer, now)
            ? Direct.EndpointOf(peer.Name) is { } heard && !plan.Machine.Any(own => own.Network.Contains(heard.Address))
            : !Direct.IsNew(peer.Keys!.Direct, now);
        return from peer in plan.Peers
               where peer.IsNear && IsElsewhere(peer)
               from address in peer.NearAddresses
               select (peer.Name, address);
    }

    /// <summary>
    /// Keepalives cannot show that a way works: a peer that gets them sends none (wireguard-go, device/timers.go:
    /// timersAnyAuthenticatedPacketTraversal).
    /// </summary>
    public IEnumerable<IPAddress> FindPings(MeshPlan plan, DateTimeOffset now)
    {
        foreach (MeshNode peer in plan.Peers)
        {
            if (Direct.SilenceOf(peer.Keys!.Direct, now) >= QuietTime)
            {
                yield return peer.LinkAddress;
            }
            else if (IsRelayed(peer, now) && Relayed.SilenceOf(peer.Keys.Relayed, now) >= QuietTime)
            {
                yield return peer.Ranges[0].BaseAddress;
            }
        }
    }

    /// <summary>
    /// Nodes that have published the same key become one peer. Only the key's owner can use it, so a node that copies
    /// a key gives its own range away, and takes nothing.
    /// </summary>
    private static WantedPeer[] Want(
        MeshPlan plan, Func<PublishedKeys, string> keyOf, Func<MeshNode, IReadOnlyList<IPEndPoint>?> candidatesOf) =>
    [
        .. from peer in plan.Peers
           group peer by keyOf(peer.Keys!) into same
           let lists = same.Select(candidatesOf).OfType<IReadOnlyList<IPEndPoint>>().ToArray()
           select new WantedPeer(
               same.Key,
               same.First().Name,
               [.. same.SelectMany(static peer => peer.Ranges)],
               lists.Length == 0 ? null : [.. lists.SelectMany(static list => list)]),
    ];
}
