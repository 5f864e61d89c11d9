using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Peers;

/// <summary>Sends messages to the other members. Calls never block. Any thread.</summary>
internal interface IPeerTransport : IAsyncDisposable
{
    /// <summary>
    /// Sends to <see cref="Message.To"/>. The message is dropped if that member is unreachable or its queue is full,
    /// which is reported once per outage (<see cref="IPeerEvents.Unreachable"/>).
    /// </summary>
    void Send(Message message);

    /// <summary>Sends a message of a state transfer.</summary>
    void Send(StateMessage message);

    /// <summary>How long a member has been connected without a break; null while it is not.</summary>
    TimeSpan? ConnectedTo(MemberId member);

    /// <summary>Sets the current members except this one.</summary>
    void SetPeers(IReadOnlyList<Peer> peers);
}
