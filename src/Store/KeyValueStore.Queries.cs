using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store;

// The calls of collections. They give what Range and Transact would, without the messages that nobody reads.
public sealed partial class KeyValueStore
{
    /// <summary>Null for each key that did not exist at the revision.</summary>
    /// <param name="keysOnly">So many of the first keys are read without their values.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    internal KeyValue?[] ReadKeys(Bytes[] keys, Revision revision, int keysOnly)
    {
        _meter.CountRange();
        try
        {
            return Engine.Readers.Get(keys, revision, keysOnly);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <param name="query">With a revision and a limit.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    internal (List<Bytes> Keys, bool HasMore) ListKeys(RangeQuery query)
    {
        _meter.CountRange();
        try
        {
            return Engine.Readers.ListKeys(query);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <param name="range">Without the prefix of the moment's index.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    internal StoredRows ReadRows(IndexLayout layout, QueryRange range, int limit, QueryMoment moment)
    {
        _meter.CountRange();
        try
        {
            return Engine.Readers.ReadRows(layout, range, limit, moment);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>The keys that have changed between two revisions; null unless the changes are few and recent.</summary>
    internal HashSet<Bytes>? FindRecentChanges(KeyRange keys, Revision after, Revision through) =>
        Engine.Readers.FindRecentChanges(new KeyInterval(keys.Start.Span, keys.End.Span), after, through);

    /// <summary>Whether the history has all changes between two revisions, and a proof accepts them.</summary>
    internal bool Prove(IndexedChanges proof, Revision after, Revision through)
    {
        try
        {
            return Engine.Readers.Prove(proof, after, through);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>Whether a write may go to <see cref="WriteAsync"/>. Otherwise it must be validated.</summary>
    internal bool TakesDirectly(GuardedWrite write) => !IsReadOnly && write.IsValid(Engine.Limits.TxnOperationsMax);

    /// <summary>Runs a write as one flat transaction, which is not parsed before it is applied.</summary>
    /// <returns>Null if a condition is false.</returns>
    internal async ValueTask<Revision?> WriteAsync(GuardedWrite write, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        write.Encode(request);
        var response = new ProtoBuffer { OmitsResults = true };
        RequestOutcome outcome = await ProposeAsync(RequestKind.Txn, request, response, new StoreCaller(cancellation));
        bool hasSucceeded = ResponseDecoder.Number(response.Written, TxnResponse.SucceededField) != 0;
        response.Release();
        return hasSucceeded ? outcome.Revision : default(Revision?);
    }
}
