using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Executes a RangeRequest: writes kvs (2), more (3) and count (4) of etcdserverpb.RangeResponse. The caller writes the
/// header. One thread at a time, inside an epoch pin or on the owner's thread.
/// </summary>
/// <param name="pages">The pages of the trees.</param>
/// <param name="history">The source of the values.</param>
/// <param name="scope">Frees what a long range has read.</param>
/// <param name="counts">
/// The counts that earlier pages of lists have left. Null for readers within a batch, whose revision is not complete.
/// </param>
/// <param name="keyValuesField">Where the results go: a deletion's response has another field for them.</param>
internal sealed class RangeReader(
    PageStore pages,
    HistoryStore history,
    ReadScope scope,
    RemainingCountCache? counts = null,
    int keyValuesField = RangeReader.KeyValuesField)
{
    public const int KeyValuesField = 2;

    private const int MoreField = 3;
    private const int CountField = 4;

    private readonly VersionReader _versions = new(pages, scope);
    private readonly RangeSorter _sorter = new(history, scope);
    private readonly RangeValueWriter _values = new(history, keyValuesField);
    private readonly KeyValueCollector _collector = new(history);
    private readonly ProtoBuffer _key = new();
    private List<KeyValue>? _collected;

    /// <summary>
    /// Whether a count of an earlier revision may be computed from the changes since. Not if the history has more of
    /// them than the state that is read.
    /// </summary>
    public bool CountsByChanges { get; init; } = true;

    /// <summary>
    /// Like <see cref="Execute"/>, for the embedding API: the results of a range with values go to a list, and the rest
    /// of the response to <paramref name="output"/>.
    /// </summary>
    public StoreError Collect(
        ReadView view, scoped in RangeRequest request, List<KeyValue> results, ProtoBuffer output)
    {
        _collected = results;
        StoreError error = Execute(view, request, output);
        _collected = null;
        return error;
    }

    public StoreError Execute(ReadView view, scoped in RangeRequest request, ProtoBuffer output)
    {
        StoreError error = view.Resolve(request.Revision, out Revision revision);
        if (error != StoreError.None)
        {
            return error;
        }

        view = view.At(revision);
        KeyInterval interval = request.Interval;
        if (request.CountOnly)
        {
            output.Int64(CountField, Count(view, interval, revision));
        }
        else if (interval.IsSingleKey)
        {
            WriteSingle(view, request, revision, output);
        }
        else if (request.NeedsSorting || request.HasRevisionFilter)
        {
            WriteSorted(view, request, revision, output);
        }
        else
        {
            WriteInKeyOrder(view, request, revision, output);
        }

        return StoreError.None;
    }

    /// <summary>
    /// The maximum size of what <see cref="Execute"/> writes, without reading a value. For a response in key order it
    /// is exact, except for the last two fields.
    /// </summary>
    public StoreError Measure(ReadView view, scoped in RangeRequest request, out ResponseSize size)
    {
        size = ResponseSize.Nothing;
        StoreError error = view.Resolve(request.Revision, out Revision revision);
        KeyInterval interval = request.Interval;
        if (error != StoreError.None || request.CountOnly || interval.IsEmpty)
        {
            return error;
        }

        bool limitsFirst = request.Limit > 0 && !request.NeedsSorting && !request.HasRevisionFilter;
        long bytes = 0;
        long bytesMax = limitsFirst && request.BytesMax > 0 ? request.BytesMax : long.MaxValue;
        long largest = 0;
        _versions.Begin(view.At(revision), interval, revision, request.IsDescending);
        for (long left = limitsFirst ? request.Limit : long.MaxValue; left > 0; left--)
        {
            if (bytes >= bytesMax || !_versions.MoveNext(interval, out VersionEntry entry))
            {
                break;
            }

            if (request.KeysOnly)
            {
                entry = entry with { ValueLength = 0 };
            }

            int length = ProtoSize.Message(keyValuesField, entry.KeyValueBytes(_versions.KeyLength));
            largest = Math.Max(largest, length);
            bytes += length;
        }

        // The limit applies only after sorting or filtering. In the worst case, the largest values remain.
        bool limitsLater = !limitsFirst && request.Limit > 0 && largest > 0 && request.Limit < bytes / largest;
        bool isExact = !request.HasRevisionFilter && (request.Limit <= 0 || !request.NeedsSorting);
        size = new ResponseSize(limitsLater ? request.Limit * largest : bytes, isExact);
        return StoreError.None;
    }

    /// <summary>Counts the keys that exist in the interval, by a walk if there is no faster way.</summary>
    private long Count(ReadView view, scoped KeyInterval interval, Revision revision)
    {
        if (interval.IsEmpty)
        {
            return 0;
        }

        if (!interval.IsSingleKey && TryCountAll(view, interval, revision, out long count))
        {
            return count;
        }

        _versions.Begin(view, interval, revision);
        return CountRest(interval);
    }

    /// <summary>
    /// Counts the keys that exist in the interval from the counts in the tree, and for an older revision from the
    /// changes since.
    /// </summary>
    private bool TryCountAll(ReadView view, scoped KeyInterval interval, Revision revision, out long count)
    {
        count = 0;
        if (view.Ended is not null)
        {
            // The tree's counts still include the keys of ended leases.
            return false;
        }

        count = TreeCounter.CountLive(pages, view.Keys, interval.Start, interval.End, interval.ToEnd);
        return revision == view.Current
            || (CountsByChanges && HistoricalKeyCounter.TryCount(history, view, interval, revision, ref count));
    }

    private long CountRest(scoped KeyInterval interval)
    {
        long count = 0;
        while (_versions.MoveNext(interval, out _))
        {
            count++;
        }

        return count;
    }

    private void WriteSingle(ReadView view, scoped in RangeRequest request, Revision revision, ProtoBuffer output)
    {
        if (_versions.TryGet(view, request.Key, revision, out VersionEntry entry))
        {
            if (RangeFilter.Passes(request, entry))
            {
                WriteStored(request, entry, output);
            }

            output.Int64(CountField, request.WithoutCount ? 0 : 1);
        }
    }

    private void WriteStored(scoped in RangeRequest request, VersionEntry entry, ProtoBuffer output)
    {
        if (request.KeysOnly)
        {
            WriteWithoutValue(request.Key, entry, output);
            return;
        }

        ValueReference.WriteStored(output, keyValuesField, history, entry, request.Key.Length);
    }

    private void WriteInKeyOrder(ReadView view, scoped in RangeRequest request, Revision revision, ProtoBuffer output)
    {
        KeyInterval interval = request.Interval;
        if (interval.IsEmpty)
        {
            return;
        }

        long limit = request.Limit > 0 ? request.Limit : long.MaxValue;
        long written = 0;
        _versions.Begin(view, interval, revision, request.IsDescending);
        long bytesMax = request.BytesMax > 0 ? request.BytesMax : long.MaxValue;
        bool hasSpace = true;
        while (hasSpace && _versions.MoveNext(interval, out VersionEntry entry))
        {
            WriteCurrent(entry, request.KeysOnly, output);
            written++;
            if (output.IsOutline && !request.KeysOnly)
            {
                bytesMax -= _versions.KeyLength + entry.ValueLength;
            }

            hasSpace = written < limit && output.Length < bytesMax && !output.IsOverflown;
        }

        _values.Flush(output);
        if (_collected is not null)
        {
            _collector.Flush(_collected);
        }

        if (request.WithoutCount || output.IsOverflown)
        {
            return;
        }

        long count = hasSpace ? written : CountList(view, request, revision, written);
        output.Bool(MoreField, count > written);
        output.Int64(CountField, count);
    }

    /// <summary>
    /// The number of keys in a range whose limit was reached. For the newest revision the tree's counts give it. For an
    /// older one it comes from the previous page or from the changes since, and otherwise from a walk.
    /// </summary>
    private long CountList(ReadView view, scoped in RangeRequest request, Revision revision, long written)
    {
        KeyInterval interval = request.Interval;
        RememberKey();
        long count = 0;
        bool isKnown = revision != view.Current
            && counts?.TryFind(revision, request.RangeEnd, request.Key, out count) == true;
        if (!isKnown && !TryCountAll(view, interval, revision, out count))
        {
            count = written + CountRest(interval);
        }

        if (count > written && request.IsDescending)
        {
            counts?.KeepBefore(revision, request.Key, _key.Written, count - written);
        }
        else if (count > written)
        {
            counts?.Keep(revision, request.RangeEnd, _key.Written, count - written);
        }

        return count;
    }

    /// <summary>
    /// With a sort order or filters, the keys are filtered and sorted before the limit applies, and the count ignores
    /// the filters (etcd 3.5, apply: executeRange).
    /// </summary>
    private void WriteSorted(ReadView view, scoped in RangeRequest request, Revision revision, ProtoBuffer output)
    {
        _sorter.Begin(request.SortTarget, request.SortOrder == SortOrder.Descend);
        _sorter.KeepsKeys = request.KeysOnly && !output.IsOutline;
        long count = request.Interval.IsEmpty ? 0 : Gather(view, request, revision, output);
        if (request.NeedsSorting && !output.IsOverflown)
        {
            _sorter.Sort();
        }

        long limit = request.Limit > 0 ? Math.Min(request.Limit, _sorter.Count) : _sorter.Count;
        for (int index = 0; index < limit && !output.IsOverflown; index++)
        {
            scope.Step();
            WriteSortedAt(index, request.KeysOnly, output);
        }

        _values.Flush(output);
        output.Bool(MoreField, limit < _sorter.Count);
        output.Int64(CountField, count);
        _sorter.Clear();
    }

    /// <summary>Gives the sorter the keys that may be in the response, and one more. Counts all keys.</summary>
    private long Gather(ReadView view, scoped in RangeRequest request, Revision revision, ProtoBuffer output)
    {
        KeyInterval interval = request.Interval;
        // Without a sort order, etcd applies the limit before sorting, and reads one key more than requested (etcd 3.5
        // to 3.8: rangeLimit).
        bool limitsFirst = !request.NeedsSorting || request is { SortOrder: SortOrder.None, HasRevisionFilter: false };
        int needed = request.Limit is > 0 and < int.MaxValue ? (int)request.Limit + 1 : int.MaxValue;
        long count = 0;
        _versions.Begin(view, interval, revision, request.IsDescending);
        while (!output.IsOverflown && _versions.MoveNext(interval, out VersionEntry entry))
        {
            count++;
            if ((!limitsFirst || _sorter.Count < needed) && RangeFilter.Passes(request, entry))
            {
                Span<byte> key = _sorter.Add(entry, _versions.KeyLength);
                if (_sorter.KeepsKeys)
                {
                    _versions.CopyKey(key);
                }

                _sorter.Prune(needed);
                output.GiveUpIfAbove(_sorter.Bytes);
            }
        }

        return count;
    }

    private void WriteCurrent(VersionEntry entry, bool keysOnly, ProtoBuffer output)
    {
        if (!keysOnly)
        {
            if (_collected is null)
            {
                _values.Add(entry, _versions.KeyLength, output);
            }
            else
            {
                _collector.Add(entry, _versions.KeyLength, _collected);
            }

            return;
        }

        // Finding a key again means reading its value, so an outline keeps the keys while it has room.
        if (output.IsOutline && output.IsHalfFull)
        {
            WriteKeyReference(entry, _versions.KeyLength, output);
            return;
        }

        RememberKey();
        WriteWithoutValue(_key.Written, entry, output);
    }

    private void RememberKey()
    {
        int length = _versions.KeyLength;
        _key.Clear();
        _versions.CopyKey(_key.GetSpan(length)[..length]);
        _key.Advance(length);
    }

    private void WriteSortedAt(int index, bool keysOnly, ProtoBuffer output)
    {
        VersionEntry entry = _sorter.EntryAt(index);
        if (!keysOnly)
        {
            _values.Add(entry, _sorter.KeyLengthAt(index), output);
        }
        else if (_sorter.KeepsKeys)
        {
            WriteWithoutValue(_sorter.KeyAt(index), entry, output);
        }
        else
        {
            WriteKeyReference(entry, _sorter.KeyLengthAt(index), output);
        }
    }

    private void WriteKeyReference(VersionEntry entry, int keyLength, ProtoBuffer output)
    {
        int length = (entry with { ValueLength = 0 }).KeyValueBytes(keyLength);
        new ValueReference(keyValuesField, entry.Modified, length, KeysOnly: true).Write(output);
    }

    /// <summary>A request with keys_only needs no history, since the tree has everything but the value.</summary>
    private void WriteWithoutValue(ReadOnlySpan<byte> key, VersionEntry entry, ProtoBuffer output)
    {
        KeyValueView keyValue = entry.ToKeyValue(key, default);
        KeyValueCodec.Write(keyValue, output.Message(keyValuesField, KeyValueCodec.Size(keyValue)));
    }
}
