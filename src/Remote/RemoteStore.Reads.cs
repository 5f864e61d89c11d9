using Keelson.Base.Identity;
using Keelson.Remote.Calls;
using Keelson.Store;
using Keelson.Store.Host.Threads;
using Keelson.Store.Requests;

namespace Keelson.Remote;

// Reads of keys and revisions.
public sealed partial class RemoteStore
{
    private static readonly RangeQuery Probe = RemoteCall.ProbeOf(KeyRange.All);

    private volatile bool _isProbeDenied;

    /// <summary>Asks a server for the newest revision. The result of each call has it too.</summary>
    public Revision Revision => CallerThread.Wait(() => ReadRevisionAsync(default));

    /// <summary>
    /// The oldest revision that can be read; -1 when all can. etcd's API has no call for it, so this bisects with a few
    /// dozen reads, for which a user needs the right to read all keys.
    /// </summary>
    public Revision CompactRevision
    {
        get
        {
            long oldest = Revision;
            for (long compacted = 0; compacted + 1 < oldest;)
            {
                long middle = compacted + ((oldest - compacted) / 2);
                try
                {
                    Range(Probe with { Revision = middle });
                    oldest = middle;
                }
                catch (StoreException exception) when (exception.Error == StoreError.Compacted)
                {
                    compacted = middle;
                }
            }

            return oldest > 1 ? oldest : -1;
        }
    }

    /// <summary>Blocks until <see cref="GetAsync"/> completes.</summary>
    public KeyValue? Get(Bytes key) => CallerThread.Wait(() => GetAsync(key));

    /// <summary>Blocks until <see cref="RangeAsync"/> completes.</summary>
    public RangeResult Range(RangeQuery query) => CallerThread.Wait(() => RangeAsync(query));

    /// <inheritdoc/>
    public async ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        byte[] response = await _servers.CallAsync(RemoteCall.Of(KeyRange.Single(key)), cancellationToken);
        return ResponseDecoder.Range(response, current: default).KeyValues is [var found] ? found : null;
    }

    /// <inheritdoc/>
    public async ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        ArgumentNullException.ThrowIfNull(query);
        byte[] response = await _servers.CallAsync(RemoteCall.Of(query), cancellationToken);
        return ResponseDecoder.Range(response, RemoteMessages.RevisionOf(response));
    }

    private async ValueTask<Revision> ReadRevisionAsync(CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        if (!_isProbeDenied)
        {
            try
            {
                return (await RangeAsync(Probe, cancellation)).Revision;
            }
            catch (StoreException exception) when (exception.Error == StoreError.PermissionDenied)
            {
                _isProbeDenied = true;
            }
        }

        // This costs an entry in the log, but needs no right to any key.
        return (await CompareAsync([], cancellation)).Revision;
    }
}
