using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Peers;

/// <summary>Receives events from the other members; called on I/O threads.</summary>
internal interface IPeerEvents
{
    /// <summary>
    /// A message from another member of this cluster. Its connection is not read until the call returns.
    /// </summary>
    void Received(Message message);

    /// <summary>A message of a state transfer. A transfer has its own connection, so the call may take long.</summary>
    void Received(StateMessage message);

    /// <summary>Recent messages to the member may be lost. Called once per outage.</summary>
    void Unreachable(MemberId member);

    /// <summary>The member's port refuses connections, so its process has ended. Called once per outage.</summary>
    void Ended(MemberId member);

    /// <summary>
    /// A member of this cluster connects and can be sent messages from now on. Returns false if it was removed.
    /// </summary>
    bool Admits(PeerHello hello);

    /// <summary>Called for each hello, with the response that it gets.</summary>
    void Greeted(PeerHello hello, PeerRefusal refusal)
    {
    }

    /// <summary>Called for each connection to a member that the process at its address refuses.</summary>
    void RefusedBy(MemberId member, HelloResponse response)
    {
    }

    /// <summary>False if a member of this cluster has connected from another directory before.</summary>
    bool Trusts(PeerHello hello) => true;

    /// <summary>Responds to a request; <paramref name="hello"/> identifies the sender.</summary>
    Task<PeerResponse> RespondAsync(PeerHello hello, PeerRequest request, CancellationToken cancellationToken);
}
