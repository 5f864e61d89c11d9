using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Rpc;
using Keelson.Testing.Clocks;

namespace Keelson.Testing.Running;

/// <summary>Controls the watches of a cluster's API server.</summary>
internal sealed class ClusterWatches(ControlPlaneHost host, AdvancingClock clock)
{
    private static readonly byte[] MarkerKey = "expired_watches"u8.ToArray();

    private Cacher Cacher => host.Server.Cacher;

    /// <summary>Waits until every change has reached the tracked watches, and all that it caused is done.</summary>
    public async Task SettleAsync(CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            await clock.Work.WaitUntilIdleAsync(cancellation);
            Revision revision = await ReadRevisionAsync(cancellation);
            if (!clock.Watches.HaveReached(revision.Value))
            {
                await Cacher.WaitAsync(revision, Timeout.InfiniteTimeSpan, cancellation);
                Cacher.Override(old => old.BookmarkAt < revision ? old with { BookmarkAt = revision } : old);
                await clock.Watches.WaitAsync(revision.Value, cancellation);
            }

            await clock.Work.WaitUntilIdleAsync(cancellation);
            if (await ReadRevisionAsync(cancellation) == revision)
            {
                return;
            }
        }
    }

    public async Task ExpireAsync(CancellationToken cancellation)
    {
        // A new revision, so that all that clients know is older.
        Revision revision =
            ValueOf(await host.KeyValues.PutAsync(new(MarkerKey, default), cancellation)).Header.Revision;
        await Cacher.WaitAsync(revision, Timeout.InfiniteTimeSpan, cancellation);
        Cacher.Override(old => old with { ExpiredBefore = revision, ExemptUser = ControlPlaneComponents.AdminUser });
    }

    private static T ValueOf<T>(RpcResult<T> result)
        where T : class => result.IsOK ? result.Value : throw new IOException($"the store failed: {result.Status}");

    private async Task<Revision> ReadRevisionAsync(CancellationToken cancellation)
    {
        using RangeReply reply = ValueOf(
            await host.KeyValues.RangeAsync(new(KeyBounds.Single(MarkerKey)) { CountOnly = true }, cancellation));
        return reply.Header.Revision;
    }
}
