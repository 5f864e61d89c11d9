using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.Simulation.Cluster;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Peers;

namespace Keelson.Simulation.Histories;

/// <summary>A member's outgoing connections: one for each peer, where a real member has one for each lane.</summary>
internal sealed class SimulatedTransport(Func<Peer, SimulatedConnection> create) : IPeerTransport
{
    private readonly SortedDictionary<MemberId, SimulatedConnection> _connections = [];
    private bool _isStopped;

    public void Send(Message message) =>
        _connections.GetValueOrDefault(message.To)?.Send(new MemberMessage(message, null));

    public void Send(StateMessage message) =>
        _connections.GetValueOrDefault(message.To)?.Send(new MemberMessage(null, message));

    public TimeSpan? ConnectedTo(MemberId member) => _connections.GetValueOrDefault(member)?.Connected;

    public void SetPeers(IReadOnlyList<Peer> peers)
    {
        foreach (MemberId gone in _connections.Keys.Except(peers.Select(static peer => peer.Id)).ToList())
        {
            _connections[gone].Dispose();
            _connections.Remove(gone);
        }

        foreach (Peer peer in peers)
        {
            if (_connections.TryGetValue(peer.Id, out SimulatedConnection? known))
            {
                known.Peer = peer;
            }
            else if (!_isStopped)
            {
                _connections[peer.Id] = create(peer);
                _connections[peer.Id].Begin();
            }
        }
    }

    public ValueTask DisposeAsync()
    {
        _isStopped = true;
        SetPeers([]);
        return ValueTask.CompletedTask;
    }
}
