using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.Watch;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// The status for a call whose data cannot be read. Damage starts a repair. If none is possible, it raises the CORRUPT
/// alarm for this member, as etcd's checks do, so that health probes and operators learn of it.
/// </summary>
internal sealed class ReadErrors(MemberEngine member, MemberId self, long timeoutMilliseconds, ILogger logger)
{
    private int _isRaising;

    /// <summary>Null if the exception is not about the disk.</summary>
    public RpcStatus? Explain(Exception exception)
    {
        if (exception is StoreException { Error: StoreError.Stopped })
        {
            return Etcd.EtcdErrors.ServerStopped;
        }

        if (member.Engine.Damage.Report(exception) && (member.IsRepairing || !member.IsServing))
        {
            return Outages.Repairing;
        }

        if (exception is StoreDamageException)
        {
            logger.FoundDamage(self.ToString(), exception.Message);
            _ = RaiseAsync();
            return new RpcStatus(
                StatusCode.DataLoss,
                $"{Etcd.EtcdErrors.Corrupt.Message}: on member {self}, {exception.Message}; replace the member, or "
                + "restore a backup");
        }

        if (exception is DiskException)
        {
            logger.CannotRead(self.ToString(), exception.Message);
            return new RpcStatus(StatusCode.Internal, $"member {self} cannot read its disk: {exception.Message}");
        }

        return null;
    }

    /// <summary>Logs that a response is too large, since a client may retry for ever and tell nobody.</summary>
    public RpcStatus Refuse(RpcCall call, RpcStatus tooLarge)
    {
        logger.RefusedResponse(call.Method, call.Peer, member.Engine.State.Revision.Value, tooLarge.Message);
        return tooLarge;
    }

    /// <summary>etcd's Go client shows no reason beside a compact revision (watch.go: WatchResponse.Err).</summary>
    public void LogIfTooLarge(WatchItem item)
    {
        if (item is WatchItem.Compacted { Reason: not "" } tooLarge)
        {
            logger.WatchOverflowed(tooLarge.Reason, tooLarge.CompactRevision.Value);
        }
    }

    /// <summary>Raises the alarm, unless the cluster has one.</summary>
    public async Task RaiseAsync()
    {
        if (member.Engine.State.Alarms.HasFlag(AlarmFlags.Corrupt) || Interlocked.Exchange(ref _isRaising, 1) == 1)
        {
            return;
        }

        try
        {
            var request = new ProtoBuffer();
            RequestEncoder.Alarm(request, new AlarmRequest(AlarmAction.Activate, self.Value, AlarmKind.Corrupt));
            var timeout = new ProposalTimeout(timeoutMilliseconds, default);
            await member.Engine.ProposeAsync(RequestKind.Alarm, request.WrittenMemory, null, timeout: timeout);
        }
        catch (Exception exception) when (exception is StoreException or DiskException or StoreDamageException)
        {
            // The store has stopped, and reports the reason itself.
        }
        finally
        {
            Volatile.Write(ref _isRaising, 0);
        }
    }
}
