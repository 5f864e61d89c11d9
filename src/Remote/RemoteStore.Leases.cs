using System.Collections.Concurrent;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Remote.Calls;
using Keelson.Store;
using Keelson.Store.Host.Threads;
using Keelson.Store.Requests;

namespace Keelson.Remote;

// Leases.
public sealed partial class RemoteStore
{
    private const int IdField = 2;
    private const int TtlField = 3;
    private const int GrantedTtlField = 4;
    private const int LeasesField = 2;
    private const int KnownLeasesMax = 10_000;

    /// <summary>The granted times of recently renewed leases, which save a second call for each renewal.</summary>
    private readonly ConcurrentDictionary<LeaseId, TimeSpan> _granted = [];

    /// <inheritdoc/>
    public async ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, TimeSpan.Zero);
        await CallerThread.LeaveAsync();
        _granted.TryRemove(id, out _);
        var request = new ProtoBuffer();
        RequestEncoder.LeaseGrant(request, id.Value, (long)Math.Ceiling(timeToLive.TotalSeconds));
        // A second lease whose ID nobody learns gets no keys, and expires.
        byte[] response = await _servers.CallAsync(
            new RemoteCall(RemoteMethods.LeaseGrant, request.Finish(), IsRepeatable: id.Value == 0), cancellationToken);
        return new LeaseGrant(
            new LeaseId(ResponseDecoder.Number(response, IdField)),
            TimeSpan.FromSeconds(ResponseDecoder.Number(response, TtlField)));
    }

    /// <inheritdoc/>
    public async ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        await WriteAsync(RemoteMethods.LeaseRevoke, RequestFor(id), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        TimeSpan promised = await ((IServerStore)this).RenewAsync(id, cancellationToken);
        if (promised <= TimeSpan.Zero)
        {
            return false;
        }

        if (promised != _granted.GetValueOrDefault(id) && promised < await ReadGrantedAsync(id, cancellationToken))
        {
            // The leader's disk stalls, so it has promised only the time that was left.
            throw new StoreException(StoreError.TimedOut);
        }

        return true;
    }

    /// <summary>The remaining whole seconds of a lease; null if it has expired.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async ValueTask<TimeSpan?> GetLeaseTimeToLiveAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        byte[] response = await RepeatAsync(RemoteMethods.LeaseTimeToLive, RequestFor(id), cancellationToken);
        long seconds = ResponseDecoder.Number(response, TtlField);
        return seconds < 0 ? null : TimeSpan.FromSeconds(seconds);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<LeaseId>> ListLeasesAsync(CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        // etcd lists the leases of its own copy (v3_server.go: LeaseLeases), which this read brings up to date.
        await ReadRevisionAsync(cancellationToken);
        byte[] response = await RepeatAsync(RemoteMethods.LeaseLeases, new ProtoBuffer(), cancellationToken);
        List<LeaseId> leases = [];
        foreach (ReadOnlySpan<byte> lease in new RepeatedMessages(response, LeasesField))
        {
            leases.Add(new LeaseId(ResponseDecoder.Number(lease, field: 1)));
        }

        return leases;
    }

    /// <summary>Blocks until <see cref="GetLeaseTimeToLiveAsync"/> completes.</summary>
    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => CallerThread.Wait(() => GetLeaseTimeToLiveAsync(id));

    /// <summary>Blocks until <see cref="ListLeasesAsync"/> completes.</summary>
    public IReadOnlyList<LeaseId> ListLeases() => CallerThread.Wait(() => ListLeasesAsync());

    async ValueTask<TimeSpan> IServerStore.RenewAsync(LeaseId id, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        byte[] response = await RepeatAsync(RemoteMethods.LeaseKeepAlive, RequestFor(id), cancellation);
        return TimeSpan.FromSeconds(ResponseDecoder.Number(response, TtlField));
    }

    private async ValueTask<TimeSpan> ReadGrantedAsync(LeaseId id, CancellationToken cancellation)
    {
        byte[] response = await RepeatAsync(RemoteMethods.LeaseTimeToLive, RequestFor(id), cancellation);
        if (_granted.Count >= KnownLeasesMax)
        {
            _granted.Clear();
        }

        return _granted[id] = TimeSpan.FromSeconds(ResponseDecoder.Number(response, GrantedTtlField));
    }

    private static ProtoBuffer RequestFor(LeaseId id)
    {
        var request = new ProtoBuffer();
        RequestEncoder.LeaseId(request, id.Value);
        return request;
    }
}
