using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Makes sure of an index before it is used (decision 43). Anybody may write an item without it, so each change since
/// the last check is compared with its receipt. Building an index is the same, with all items as changes.
/// </summary>
internal sealed class IndexMonitor(IndexRepair repair, IndexSeal seal)
{
    /// <summary>A query corrects this many stale items in memory. More are repaired first.</summary>
    private const int StaleMax = 256;

    /// <summary>A program that cannot write, or that others keep ahead of, corrects this many.</summary>
    private const int UnrepairedMax = 50_000;

    /// <summary>A check gives up after this many compactions in a row that have cost it all its work.</summary>
    private const int SetbacksMax = 10;

    /// <summary>The store learns how far the index is checked once it is this far behind, for the next start.</summary>
    private const int RevisionsUnmarked = 1024;

    private readonly IKeelsonStore _store = repair.Store;
    private readonly KeyRange _items = KeyRange.Prefix(repair.Layout.Items);
    private readonly ChangedKeys _changes = new(repair.Store, KeyRange.Prefix(repair.Layout.Items));
    private readonly TurnLock _checking = new();
    private volatile IndexCheck? _latest;

    /// <summary>The check for the later pages of a query whose first one had stale items.</summary>
    private volatile PastCheck? _past;

    /// <summary>The first check has read all keys, which a mark spares the next start.</summary>
    private volatile bool _hasScanned;

    private volatile bool _isRefused;
    private bool _isTidying;
    private int _writes;

    public IndexRepair Repair => repair;

    public IndexSeal Seal => seal;

    /// <summary>The index at a revision that has all completed writes.</summary>
    /// <exception cref="InvalidOperationException">The store has another index of this name.</exception>
    public ValueTask<IndexCheck> CheckAsync(CancellationToken cancellation) =>
        _store is KeyValueStore { IsReplicated: false } own && _latest is { } known && known.Revision == own.Revision
            ? new ValueTask<IndexCheck>(known)
            : CheckAndTidyAsync(cancellation);

    /// <summary>Afterwards the stored entries are right for all writes that had completed before.</summary>
    /// <param name="progress">Receives the number of items that were repaired.</param>
    public async ValueTask<IndexState> SettleAsync(IProgress<long>? progress, CancellationToken cancellation)
    {
        var count = new RepairCount(progress);
        IndexCheck check = await CheckLatestAsync(count, cancellation);
        if (check.Stale.Count > 0)
        {
            await repair.RepairAsync(check.Stale.Values, cancellation);
            count.Add(check.Stale.Count);
        }

        await TidyAsync(check.State, stale: [], cancellation);
        return check.State;
    }

    /// <summary>The stale items that the first page of a query has seen, perhaps in another program.</summary>
    /// <exception cref="StoreException">Compacted. Malformed: no first page can have seen so many.</exception>
    public async ValueTask<IEnumerable<StaleItem>> RecallAsync(QueryPlace place, CancellationToken cancellation)
    {
        if (_past is { } past && past.Revision == place.Revision && past.Through == place.Through)
        {
            return past.Stale;
        }

        var changes = new ChangedKeys(_store, _items);
        List<StaleItem> stale = [];
        try
        {
            // A client may have altered the token, which must not buy it a scan.
            Revision marked = (await seal.ReadAsync(place.Revision, cancellation)).Through ?? throw QueryPlace.Refuse();
            Revision after = Math.Max(marked, place.Through);
            IReadOnlyCollection<Bytes>? keys = await changes.ListAsync(after, place.Revision, cancellation);
            IAsyncEnumerable<Bytes> suspects = keys?.Select(NameOf).ToAsyncEnumerable()
                ?? repair.ScanAsync(after, place.Revision, cancellation);
            suspects = suspects.Union(repair.ListUnreadableAsync(place.Revision, cancellation));
            await foreach (Bytes[] names in suspects.Chunk(IndexRepair.ItemsMax))
            {
                stale.AddRange(await repair.ExamineAsync(names, place.Revision, cancellation));
                if (stale.Count > UnrepairedMax)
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
        if (Interlocked.Increment(ref _writes) % RevisionsUnmarked == 0 && !_checking.IsHeld)
        {
            // The next query repeats what fails here, and reports it.
            _ = Task.Run(async () => await CheckAndTidyAsync(CancellationToken.None).AsTask().IgnoreFailure());
        }
    }

    /// <summary>Such a program may still query.</summary>
    private static bool CannotWrite(StoreException exception) =>
        exception.Error is StoreError.PermissionDenied or StoreError.ReadOnly or StoreError.NoSpace;

    private Bytes NameOf(Bytes key) => new(key.Memory[repair.Layout.Items.Length..]);

    private async ValueTask<IndexCheck> CheckAndTidyAsync(CancellationToken cancellation)
    {
        IndexCheck check = await CheckLatestAsync(new RepairCount(null), cancellation);
        await TidyAsync(check.State, [.. check.Stale.Values], cancellation);
        return check;
    }

    private async ValueTask<IndexCheck> CheckLatestAsync(RepairCount count, CancellationToken cancellation)
    {
        IndexCheck? before = _latest;
        IndexState state = await seal.OpenAsync(cancellation);
        // Only a store that was restored is behind a check that came before its response.
        IndexCheck? lost = before?.Revision > state.Revision ? before : null;
        bool Serves(IndexCheck check) => !ReferenceEquals(check, lost) && check.Revision >= state.Revision;
        if (_latest is { } known && Serves(known))
        {
            return known;
        }

        bool waits = _checking.IsHeld;
        await _checking.EnterAsync(cancellation);
        try
        {
            if (_latest is { } other && Serves(other))
            {
                return other;
            }

            // A check of the newest revision also serves those who wait behind this caller.
            IndexState newest = waits ? await seal.OpenAsync(cancellation) : state;
            return _latest = await CheckAloneAsync(newest, count, cancellation);
        }
        finally
        {
            _checking.Exit();
        }
    }

    private async ValueTask<IndexCheck> CheckAloneAsync(
        IndexState state, RepairCount count, CancellationToken cancellation)
    {
        for (int staleMax = StaleMax, setbacks = 0; ; state = await seal.OpenAsync(cancellation))
        {
            long repaired = count.Items;
            try
            {
                if (_latest?.State.Epoch != state.Epoch)
                {
                    await repair.CompareSampleAsync(state.Revision, cancellation);
                }

                if (await AdvanceAsync(state, staleMax, count, cancellation) is { } check)
                {
                    return check;
                }

                // Writes without the index go on during each round of repairs, which would never end.
                staleMax = UnrepairedMax;
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The items that were repaired need no work at the next revision, but all others do again.
                setbacks = count.Items > repaired ? 0 : setbacks + 1;
                if (setbacks == SetbacksMax)
                {
                    throw new StoreException(StoreError.Compacted, new InvalidOperationException(
                        $"the history is compacted faster than {repair.Layout} can be checked: keep it for longer"));
                }
            }
        }
    }

    /// <returns>Null if so many items were stale that they were repaired, and a later revision is needed.</returns>
    private async ValueTask<IndexCheck?> AdvanceAsync(
        IndexState state, int staleMax, RepairCount count, CancellationToken cancellation)
    {
        (IAsyncEnumerable<Bytes> suspects, Func<Bytes, Revision> beforeOf) =
            await FindSuspectsAsync(state, cancellation);
        Dictionary<Bytes, StaleItem> stale = [];
        bool hasRepaired = false;
        await foreach (Bytes[] names in suspects.Chunk(IndexRepair.ItemsMax))
        {
            foreach (StaleItem item in await repair.ExamineAsync(names, state.Revision, cancellation))
            {
                stale[item.Name] = item with { Before = beforeOf(item.Name) };
            }

            try
            {
                if (stale.Count > staleMax)
                {
                    await repair.RepairAsync(stale.Values, cancellation);
                    count.Add(stale.Count);
                    stale.Clear();
                    hasRepaired = true;
                }
            }
            catch (StoreException exception) when (CannotWrite(exception) && staleMax < UnrepairedMax)
            {
                staleMax = UnrepairedMax;
            }
        }

        if (!hasRepaired)
        {
            return new IndexCheck(state, stale);
        }

        try
        {
            await repair.RepairAsync(stale.Values, cancellation);
            count.Add(stale.Count);
            await seal.MarkAsync(state, state.Revision, cancellation);
        }
        catch (StoreException exception) when (CannotWrite(exception))
        {
            // A full store takes the deletions of entries, but no mark. The next round finds what is left.
        }

        return null;
    }

    /// <summary>The names of the items that may be stale, and for each a revision from before it became so.</summary>
    private async ValueTask<(IAsyncEnumerable<Bytes>, Func<Bytes, Revision>)> FindSuspectsAsync(
        IndexState state, CancellationToken cancellation)
    {
        // A restore may have undone what this program has checked and repaired, but it takes the mark back too. So the
        // last check counts only while its history goes on unbroken, and no other program has come further.
        Revision marked = state.Through!.Value;
        IndexCheck? known = _latest is { } last && last.State.Epoch == state.Epoch && last.Revision >= marked
            && last.Revision <= state.Revision && _changes.GoesOnFrom(last.Revision)
            ? last
            : null;
        if (_latest?.Revision > state.Revision)
        {
            _changes.Stop();
        }

        // Whoever has set the mark may have failed to read items that this program can.
        IAsyncEnumerable<Bytes> unreadable = repair.ListUnreadableAsync(state.Revision, cancellation);
        Revision after = known?.Revision ?? marked;
        if (await _changes.ListAsync(after, state.Revision, cancellation) is { } keys)
        {
            IAsyncEnumerable<Bytes> names = keys.Select(NameOf).Union(known?.Stale.Keys ?? []).ToAsyncEnumerable();
            return (
                known is null ? names.Concat(unreadable) : names,
                name => known?.Stale.GetValueOrDefault(name)?.Before ?? after);
        }

        _hasScanned |= _latest is null || marked.Value == 0;
        return (repair.ScanAsync(marked, state.Revision, cancellation).Concat(unreadable), _ => marked);
    }

    /// <summary>Spares later checks some work. The caller's result does not depend on it.</summary>
    private async ValueTask TidyAsync(IndexState state, StaleItem[] stale, CancellationToken cancellation)
    {
        bool isDue = _hasScanned || state.Revision - state.Through!.Value >= RevisionsUnmarked;
        if ((stale.Length == 0 && !isDue) || _isRefused || Interlocked.Exchange(ref _isTidying, true))
        {
            return;
        }

        try
        {
            await repair.RepairAsync(stale, cancellation);
            if (isDue)
            {
                _hasScanned = false;
                await seal.MarkAsync(state, state.Revision, cancellation);
            }
        }
        catch (StoreException exception)
        {
            // The next check finds the same items, and a program that may not write need not try again.
            _isRefused = exception.Error is StoreError.PermissionDenied or StoreError.ReadOnly;
        }
        finally
        {
            Volatile.Write(ref _isTidying, false);
        }
    }

    private sealed record PastCheck(Revision Revision, Revision Through, List<StaleItem> Stale);

    private sealed class RepairCount(IProgress<long>? progress)
    {
        public long Items { get; private set; }

        public void Add(int items)
        {
            Items += items;
            progress?.Report(Items);
        }
    }
}
