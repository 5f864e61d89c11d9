using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Peers;

/// <summary>A process that listens at a member's address before it has a store.</summary>
internal abstract class WaitingPeer : IPeerEvents
{
    public virtual Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(PeerResponse.Of(EtcdErrors.NoLeader));

    public bool Admits(PeerHello hello) => true;

    public void Received(Message message)
    {
        // The cluster has begun. It sends everything again when this member has a store.
    }

    public void Received(StateMessage message)
    {
    }

    public void Unreachable(MemberId member)
    {
    }

    public void Ended(MemberId member)
    {
    }

    public virtual void Greeted(PeerHello hello, PeerRefusal refusal)
    {
    }
}
