using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Messages;
using Keelson.Store.Host;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Peers;

/// <summary>A process that listens at a member's address before it has a store.</summary>
internal class WaitingPeer : IPeerEvents
{
    /// <summary>The others may keep calling a former member at this address, which is not worth a warning.</summary>
    public async Task<T> ListenDuringAsync<T>(
        IReadOnlyList<EndpointUrl> urls, PeerTls tls, ClusterId cluster, MemberId self, Func<Task<T>> work)
    {
        var own = new PeerOptions
        {
            Cluster = cluster,
            Self = self,
            Random = new SystemRandom(),
            SecureIncoming = tls.AcceptAsync,
        };
        using var meter = new Meter("Keelson.WaitingPeer");
        await using var listener =
            PeerListener.Start(urls, own, this, new PeerMetrics(meter, self), NullLogger.Instance);
        return await work();
    }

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

    public void RemovedBy(MemberId by)
    {
    }
}
