using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Postpones the long reads of writing requests, which would block all other requests. The request is applied at once.
/// Afterwards another thread completes its response, from the trees as they were at the read's position in the request.
/// </summary>
/// <remarks>
/// Example: a transaction puts a key, lists a million keys and deletes them. Others wait for the put and the deletion.
/// The list is read later, and has the put and the deleted keys.
/// </remarks>
internal sealed class LateReads(PageStore pages, WorkingState state)
{
    /// <summary>The limit of responses with postponed reads, since each pins old pages and versions.</summary>
    private const int OpenMax = 64;

    /// <summary>A longer response is read later, even if it has few keys.</summary>
    private const int BytesMax = 4 << 20;

    /// <summary>Fewer keys are not measured: their values are rarely that large, and measuring takes time.</summary>
    private const int MeasuredKeysMin = 100;

    private LateResponse? _response;
    private long _entries;
    private int _open;

    /// <summary>A read of at least this many entries is postponed.</summary>
    public int EntriesMin { get; set; } = int.MaxValue;

    /// <summary>Whether any response still has postponed reads. Any thread.</summary>
    public bool AreOpen => Volatile.Read(ref _open) > 0;

    /// <summary>
    /// Postpones a range of a transaction if it is long; false if nothing was done. <paramref name="message"/> is the
    /// range.
    /// </summary>
    public bool TryPostpone(scoped in RangeRequest range, ReadOnlySpan<byte> message, ProtoBuffer response) =>
        IsLong(range, response) && TryPostpone(OperationKind.Range, message.ToArray(), response);

    /// <summary>
    /// Postpones reading what a deletion returns, if that is long; false if nothing was done. To be called before the
    /// keys are deleted.
    /// </summary>
    public bool TryPostpone(scoped in DeleteRangeRequest deletion, ProtoBuffer response)
    {
        var range = new RangeRequest { Key = deletion.Key, RangeEnd = deletion.RangeEnd };
        return IsLong(range, response)
            && TryPostpone(OperationKind.DeleteRange, Encode(deletion), response);
    }

    /// <summary>Ends a request and returns its postponed reads; null if its response is complete.</summary>
    public LateResponse? EndRequest()
    {
        LateResponse? response = _response;
        _response = null;
        _entries = 0;
        return response;
    }

    /// <summary>Called when a response is complete or dropped. Any thread.</summary>
    public void Close() => Interlocked.Decrement(ref _open);

    private bool TryPostpone(OperationKind kind, byte[] range, ProtoBuffer response)
    {
        if (_response is null)
        {
            if (Volatile.Read(ref _open) >= OpenMax)
            {
                return false;
            }

            Interlocked.Increment(ref _open);
            _response = new LateResponse(this, pages, state.History);
        }

        return _response.TryAdd(kind, range, state, response);
    }

    private bool IsLong(scoped in RangeRequest range, ProtoBuffer response)
    {
        ReadView view = state.View;
        if (EntriesMin == int.MaxValue || view.Resolve(range.Revision, out Revision revision) != StoreError.None)
        {
            return false;
        }

        bool countsQuickly = revision == view.Current && view.Ended is null;
        long entries = CountEntries(view.At(revision), range, countsQuickly);
        _entries += entries;
        long bytes = response.Length;
        if (_entries < EntriesMin && entries >= MeasuredKeysMin)
        {
            state.Ranges.Measure(view, range, out ResponseSize size);
            bytes += size.Bytes;
        }

        return _entries >= EntriesMin || bytes > BytesMax;
    }

    /// <summary>The number of entries that a range visits; at least 1, since every range has a cost.</summary>
    private long CountEntries(ReadView view, scoped in RangeRequest range, bool countsQuickly)
    {
        KeyInterval interval = range.Interval;
        if (interval.IsSingleKey || interval.IsEmpty || (range.CountOnly && countsQuickly))
        {
            return 1;
        }

        long entries = TreeCounter.CountEntries(pages, view.Keys, interval.Start, interval.End, interval.ToEnd);
        bool limitsFirst = countsQuickly && range.Limit > 0 && !range.NeedsSorting && !range.HasRevisionFilter;
        return Math.Max(1, limitsFirst ? Math.Min(entries, range.Limit) : entries);
    }

    /// <summary>The deleted keys as a RangeRequest.</summary>
    private static byte[] Encode(scoped in DeleteRangeRequest deletion)
    {
        var message = new ProtoBuffer();
        RequestEncoder.Keys(message, deletion.Key, deletion.RangeEnd);
        byte[] range = message.Written.ToArray();
        message.Release();
        return range;
    }
}
