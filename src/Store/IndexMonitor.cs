using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes;

namespace Keelson.Store;

/// <summary>
/// Makes sure of an index before it is used (decision 43). Anybody may write an item without it, so each change since
/// the last check is compared with its receipt. Building an index is the same, with all items as changes.
/// </summary>
/// <param name="keyType">See <see cref="IndexKeys.Describe"/>.</param>
internal sealed class IndexMonitor(IndexRepair repair, string keyType)
{
    /// <summary>A query corrects this many stale items in memory. More are repaired first.</summary>
    private const int StaleMax = 256;

    /// <summary>The store learns how far the index is checked once it is this far behind, for the next start.</summary>
    private const int RevisionsUnrecorded = 1024;

    private readonly IKeelsonStore _store = repair.Store;
    private readonly IndexLayout _layout = repair.Layout;
    private readonly ChangedKeys _changes = new(repair.Store, KeyRange.Prefix(repair.Layout.Items));
    private readonly TurnLock _checking = new();
    private volatile IndexCheck? _latest;

    /// <summary>The check for the later pages of a query whose first one had stale items.</summary>
    private volatile PastCheck? _past;

    private volatile bool _hasScanned;
    private volatile bool _isRefused;
    private bool _isTidying;
    private int _writes;

    public IndexRepair Repair => repair;

    /// <summary>The index at a revision that has all completed writes.</summary>
    /// <exception cref="InvalidOperationException">The store has another index of this name.</exception>
    public ValueTask<IndexCheck> CheckAsync(CancellationToken cancellation) =>
        _store is KeyValueStore { IsReplicated: false } own && _latest is { } known && known.Revision == own.Revision
            ? new ValueTask<IndexCheck>(known)
            : CheckAndTidyAsync(cancellation);

    /// <summary>Afterwards the stored entries are right for all writes that had completed before.</summary>
    /// <param name="progress">Receives the number of items that were repaired.</param>
    public async ValueTask<IndexCheck> SettleAsync(IProgress<long>? progress, CancellationToken cancellation)
    {
        var count = new RepairCount(progress);
        IndexCheck check = await CheckLatestAsync(count, cancellation);
        if (check.Stale.Count > 0)
        {
            await repair.RepairAsync(check.Stale.Values, cancellation);
            count.Add(check.Stale.Count);
        }

        await TidyAsync(check with { Stale = new Dictionary<Bytes, StaleItem>() }, cancellation);
        return check;
    }

    /// <summary>The index as the first page of a query has seen it, perhaps in another program.</summary>
    /// <exception cref="StoreException">Compacted. Malformed: no first page can have seen it so.</exception>
    public async ValueTask<IReadOnlyDictionary<Bytes, StaleItem>> RecallAsync(
        QueryPlace place, CancellationToken cancellation)
    {
        if (_past is { } past && past.Revision == place.Revision && past.Through == place.Through)
        {
            return past.Stale;
        }

        var changes = new ChangedKeys(_store, KeyRange.Prefix(_layout.Items));
        Dictionary<Bytes, StaleItem> stale = [];
        try
        {
            await foreach (Bytes[] names in
                await FindSuspectsAsync(changes, place.Through, place.Revision, [], cancellation))
            {
                foreach (StaleItem item in await repair.ExamineAsync(names, place.Revision, cancellation))
                {
                    stale[item.Name] = item;
                }

                if (stale.Count > StaleMax)
                {
                    throw QueryPlace.Refuse();
                }
            }
        }
        finally
        {
            changes.Stop();
        }

        _past = new PastCheck(place.Revision, place.Through, stale);
        return stale;
    }

    /// <summary>A program that only writes checks now and then, so that no query finds a long backlog.</summary>
    public void NoteWrite()
    {
        if (Interlocked.Increment(ref _writes) % RevisionsUnrecorded == 0 && !_checking.IsHeld)
        {
            // The next query repeats what fails here, and reports it.
            _ = Task.Run(async () => await CheckAndTidyAsync(CancellationToken.None).AsTask().IgnoreFailure());
        }
    }

    public async ValueTask<(KeyValue? State, Revision Revision)> ReadStateAsync(
        Revision? revision, CancellationToken cancellation)
    {
        var query = new RangeQuery { Keys = KeyRange.Single(_layout.State), Revision = revision };
        RangeResult read = await LatestReads.RangeAsync(_store, query, new StoreCaller(cancellation));
        return (read.KeyValues is [var state] ? state : null, read.Revision);
    }

    private async ValueTask<IndexCheck> CheckAndTidyAsync(CancellationToken cancellation)
    {
        IndexCheck check = await CheckLatestAsync(new RepairCount(null), cancellation);
        await TidyAsync(check, cancellation);
        return check;
    }

    private async ValueTask<IndexCheck> CheckLatestAsync(RepairCount count, CancellationToken cancellation)
    {
        IndexCheck? before = _latest;
        (KeyValue? State, Revision Revision) read = await ReadStateAsync(null, cancellation);
        // Only a store that was restored is behind a check that came before its response.
        IndexCheck? lost = before?.Revision > read.Revision ? before : null;
        if (_latest is { } known && !ReferenceEquals(known, lost) && known.Revision >= read.Revision)
        {
            return known;
        }

        bool waits = _checking.IsHeld;
        await _checking.EnterAsync(cancellation);
        try
        {
            if (lost is not null && ReferenceEquals(_latest, lost))
            {
                _changes.Stop();
                _latest = null;
            }

            if (_latest is { } other && other.Revision >= read.Revision)
            {
                return other;
            }

            // A check of the newest revision also serves those who wait behind this caller.
            return await CheckAloneAsync(waits ? await ReadStateAsync(null, cancellation) : read, count, cancellation);
        }
        finally
        {
            _checking.Exit();
        }
    }

    private async ValueTask<IndexCheck> CheckAloneAsync(
        (KeyValue? State, Revision Revision) read, RepairCount count, CancellationToken cancellation)
    {
        for (; ; read = await ReadStateAsync(null, cancellation))
        {
            if (Parse(read.State) is not { } state)
            {
                await ResetAsync(read.State, read.Revision, cancellation);
                continue;
            }

            try
            {
                if (await AdvanceAsync(state, read.Revision, count, cancellation) is { } check)
                {
                    return _latest = check;
                }
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The items that were repaired need no work at the next revision.
            }
        }
    }

    private IndexState? Parse(KeyValue? stored)
    {
        IndexState? state = _latest?.State is { } known && known.Stored == stored ? known : IndexState.Read(stored);
        return state is null || state.KeyType == keyType
            ? state
            : throw new InvalidOperationException(
                $"expected keys of the type {keyType} in {_layout}, found {state.KeyType}: give this index a new name, "
                + "or call DropIndexAsync once no program declares the other");
    }

    /// <summary>Without a state, nothing says that the entries and receipts are this store's.</summary>
    private async ValueTask ResetAsync(KeyValue? stored, Revision revision, CancellationToken cancellation)
    {
        var reset = new Transaction
        {
            When = [Condition.Unchanged(_layout.State, stored?.ModRevision ?? default)],
            Then =
            [
                Operation.Delete(KeyRange.Between(_layout.Root, _layout.State)),
                Operation.Put(_layout.State, new IndexState(revision, default, keyType).Encode(stored)),
            ],
        };
        await _store.TransactAsync(reset, cancellation);
    }

    /// <returns>Null if so many items were stale that they were repaired, and a later revision is needed.</returns>
    private async ValueTask<IndexCheck?> AdvanceAsync(
        IndexState state, Revision revision, RepairCount count, CancellationToken cancellation)
    {
        IndexCheck? known = _latest?.State.Epoch == state.Epoch ? _latest : null;
        if (known is null)
        {
            await repair.CompareSampleAsync(revision, cancellation);
        }

        // Another program may have come further.
        if (known?.Revision < state.Through)
        {
            known = null;
        }

        Revision after = known?.Revision ?? state.Through;
        Dictionary<Bytes, StaleItem> stale = [];
        bool hasRepaired = false;
        await foreach (Bytes[] names in
            await FindSuspectsAsync(_changes, after, revision, known?.Stale.Keys ?? [], cancellation))
        {
            foreach (StaleItem item in await repair.ExamineAsync(names, revision, cancellation))
            {
                stale[item.Name] = item with { Before = known?.Stale.GetValueOrDefault(item.Name)?.Before ?? after };
            }

            if (stale.Count > StaleMax)
            {
                await repair.RepairAsync(stale.Values, cancellation);
                count.Add(stale.Count);
                stale.Clear();
                hasRepaired = true;
            }
        }

        var check = new IndexCheck(revision, state, stale);
        if (!hasRepaired)
        {
            return check;
        }

        await repair.RepairAsync(stale.Values, cancellation);
        count.Add(stale.Count);
        await RecordAsync(check, cancellation);
        return null;
    }

    /// <summary>The names of the items that may be stale at a revision, a few at a time.</summary>
    /// <param name="known">Those that were stale at the earlier revision.</param>
    private async ValueTask<IAsyncEnumerable<Bytes[]>> FindSuspectsAsync(
        ChangedKeys changes, Revision after, Revision now, IEnumerable<Bytes> known, CancellationToken cancellation)
    {
        if (after.Value > 0 && await changes.ListAsync(after, now, cancellation) is { } keys)
        {
            IEnumerable<Bytes> names = keys.Select(key => new Bytes(key.Memory[_layout.Items.Length..]));
            return names.Union(known).Chunk(IndexRepair.ItemsMax).ToAsyncEnumerable();
        }

        _hasScanned |= _latest is null;
        return known.ToAsyncEnumerable().Concat(repair.ScanAsync(after, now, cancellation)).Chunk(IndexRepair.ItemsMax);
    }

    /// <summary>Spares later checks some work. The caller's result does not depend on it.</summary>
    private async ValueTask TidyAsync(IndexCheck check, CancellationToken cancellation)
    {
        bool isDue = _hasScanned || check.Revision - check.State.Through >= RevisionsUnrecorded;
        if ((check.Stale.Count == 0 && !isDue) || _isRefused || Interlocked.Exchange(ref _isTidying, true))
        {
            return;
        }

        try
        {
            await repair.RepairAsync(check.Stale.Values, cancellation);
            if (isDue)
            {
                _hasScanned = false;
                await RecordAsync(check, cancellation);
            }
        }
        catch (StoreException exception) when (exception.IsTransient
            || exception.Error is StoreError.PermissionDenied or StoreError.ReadOnly or StoreError.NoSpace)
        {
            // A program that cannot write may still query, and one that may not need not try again.
            _isRefused = exception.Error is StoreError.PermissionDenied or StoreError.ReadOnly;
        }
        finally
        {
            Volatile.Write(ref _isTidying, false);
        }
    }

    /// <summary>The check's stale items must have been repaired. Another program's record is as good.</summary>
    private async ValueTask RecordAsync(IndexCheck check, CancellationToken cancellation)
    {
        KeyValue stored = check.State.Stored;
        Bytes next = (check.State with { Through = check.Revision }).Encode(stored);
        await _store.UpdateAsync(_layout.State, next, stored.ModRevision, options: null, cancellation);
    }

    private sealed record PastCheck(Revision Revision, Revision Through, Dictionary<Bytes, StaleItem> Stale);

    private sealed class RepairCount(IProgress<long>? progress)
    {
        private long _count;

        public void Add(int items)
        {
            _count += items;
            progress?.Report(_count);
        }
    }
}
