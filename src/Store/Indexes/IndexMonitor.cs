using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store.Collections;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Makes sure of an index before it is used (decision 43). Anybody may write an item without it, so each change since
/// the last check is compared with its receipt. Building an index is the same, with all items as changes.
/// <see cref="CheckRules"/> chooses what to check.
/// </summary>
internal sealed class IndexMonitor(DeclaredIndex index)
{
    /// <summary>A query corrects this many stale items in memory. More are repaired first.</summary>
    private const int StaleMax = 256;

    /// <summary>A program that cannot write, or that others keep ahead of, corrects this many.</summary>
    private const int UnrepairedMax = 50_000;

    /// <summary>A check gives up after this many compactions in a row that have cost it all its work.</summary>
    private const int SetbacksMax = 10;

    /// <summary>A read of an earlier revision begins at one of this many checks.</summary>
    private const int RecentMax = 32;

    private readonly ChangedKeys _changes = new(index.Store, KeyRange.Prefix(index.Layout.Items));
    private readonly TurnLock _checking = new();
    private volatile IndexCheck? _latest;
    private volatile CheckMemory[] _recent = [];

    /// <summary>The last check of an earlier revision, which the next page of its query needs again.</summary>
    private volatile IndexCheck? _past;

    private volatile bool _hasWorked;
    private volatile bool _isRefused;
    private bool _isTidying;
    private int _writes;

    private IndexRepair Repair => index.Repair;

    private bool ComparesChanges => index.Comparison.HasOtherWriters;

    /// <summary>The index at a revision that has all completed writes.</summary>
    public ValueTask<IndexCheck> CheckAsync(CancellationToken cancellation) =>
        FindEmbedded() is { } check ? new(check) : CheckAndTidyAsync(cancellation);

    /// <summary>Afterwards the stored entries are right for all writes up to the revision of the result.</summary>
    /// <param name="progress">Receives the number of items that were repaired.</param>
    public ValueTask<IndexCheck> SettleAsync(IProgress<long>? progress, CancellationToken cancellation) =>
        FindEmbedded() is { Stale.Count: 0 } check && !cancellation.IsCancellationRequested
            ? new(check)
            : CheckAndRepairAsync(progress, cancellation);

    /// <summary>The index at an earlier revision; null if it was not built by then.</summary>
    /// <param name="through">As in <see cref="QueryMoment"/>, if a check of that revision has found it; else 0.</param>
    /// <exception cref="StoreException">Compacted.</exception>
    public async ValueTask<IndexCheck?> RecallAsync(
        IndexId id, Revision revision, Revision through, CancellationToken cancellation)
    {
        if (_latest is { Stale.Count: 0 } last && last.State.Id == id && last.Since <= revision
            && revision < last.Revision)
        {
            return last.At(revision);
        }

        if (_past is { } past && (past.State.Id, past.Revision) == (id, revision))
        {
            return past;
        }

        if ((await index.Set.ReadAsync(revision, cancellation)).Of(id) is not { } state)
        {
            return null;
        }

        Revision after = Math.Max(through, CheckRules.Recall(state, _recent));
        var changes = new ChangedKeys(index.Store, KeyRange.Prefix(index.Layout.Items));
        Dictionary<Bytes, StaleItem> stale = [];
        try
        {
            IReadOnlyCollection<Bytes>? keys = await changes.ListAsync(after, revision, cancellation);
            IAsyncEnumerable<Suspect> suspects = keys is null
                ? Repair.ScanAsync(state, after, compared: null, cancellation)
                : Named(keys.Select(index.Layout.NameOfItem));
            suspects = suspects.Concat(Repair.ListUnknownAsync(state, cancellation));
            await foreach (Suspect[] some in suspects.Chunk(IndexRepair.ItemsMax))
            {
                (await Repair.ExamineAsync(some, state, compares: false, cancellation))
                    .ForEach(item => stale[item.Name] = item with { Before = after });
                if (stale.Count > UnrepairedMax)
                {
                    return null;
                }
            }
        }
        finally
        {
            changes.Stop();
        }

        return _past = new IndexCheck(state, stale);
    }

    /// <summary>A program that only writes checks now and then, so that no query finds a long backlog.</summary>
    public void NoteWrites(int items)
    {
        const int Period = CheckRules.RevisionsUnmarked;
        uint writes = unchecked((uint)Interlocked.Add(ref _writes, items));
        if (writes % CheckRules.ItemsUnmarked < items)
        {
            _hasWorked = true;
        }

        if (writes % Period < items && !_checking.IsHeld)
        {
            // The next query repeats what fails here, and reports it.
            _ = Task.Run(async () => await CheckAndTidyAsync(CancellationToken.None).AsTask().IgnoreFailure());
        }
    }

    private static IAsyncEnumerable<Suspect> Named(IEnumerable<Bytes> names) =>
        names.Select(static name => new Suspect(name)).ToAsyncEnumerable();

    /// <summary>The check of an embedded store's newest revision, if it needs no lookup and no write.</summary>
    private IndexCheck? FindEmbedded()
    {
        IndexCheck? known = _latest;
        return FollowEmbedded() is { } check && (check == known || !CheckRules.IsMarkDue(check.State, _hasWorked))
            ? check
            : null;
    }

    /// <summary>Moves the last check of an embedded store over changes that have kept the index.</summary>
    /// <returns>Null if the changes need a closer look.</returns>
    private IndexCheck? FollowEmbedded()
    {
        if (index.Store is not KeyValueStore { IsReplicated: false } own || _latest is not { } known
            || known.State.Id != index.Binding.Id)
        {
            return null;
        }

        Revision newest = own.Revision;
        if (known.Revision == newest)
        {
            return known;
        }

        if (known.Stale.Count > 0 || _checking.IsHeld
            || !own.Prove(new(index.Layout, known.State.Id.Number, allowsState: false), known.Revision, newest))
        {
            return null;
        }

        // If another caller has been quicker, its check is as good.
        IndexCheck check = known.At(newest);
        Interlocked.CompareExchange(ref _latest, check, known);
        return check;
    }

    private async ValueTask<IndexCheck> CheckAndRepairAsync(IProgress<long>? progress, CancellationToken cancellation)
    {
        var count = new RepairCount(progress);
        while (true)
        {
            IndexCheck check = await CheckLatestAsync(count, cancellation);
            try
            {
                if (check.Stale.Count > 0)
                {
                    await Repair.RepairAsync(check.Stale.Values, check.State, cancellation);
                    index.Comparison.NoteCheck(check.State, stale: []);
                    count.Add(check.Stale.Count);
                }
            }
            catch (StaleReadException)
            {
                // The program has left the stored index, so the next check is of another.
                continue;
            }

            await TidyAsync(check.State, stale: [], cancellation);
            return check;
        }
    }

    private async ValueTask<IndexCheck> CheckAndTidyAsync(CancellationToken cancellation)
    {
        IndexCheck check = await CheckLatestAsync(new RepairCount(null), cancellation);
        await TidyAsync(check.State, [.. check.Stale.Values], cancellation);
        return check;
    }

    private async ValueTask<IndexCheck> CheckLatestAsync(RepairCount count, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (FollowEmbedded() is { } followed)
        {
            return followed;
        }

        IndexCheck? before = _latest;
        IndexState state = await index.Binding.OpenAsync(cancellation);
        IndexCheck? FindServing() =>
            _latest is { } check
            && CheckRules.Serves(check.Memory, ReferenceEquals(check, before), _changes.IsFollowing(), state)
                ? check
                : null;
        if (FindServing() is { } known)
        {
            return known;
        }

        bool waits = _checking.IsHeld;
        await _checking.EnterAsync(cancellation);
        try
        {
            if (FindServing() is { } other)
            {
                return other;
            }

            // A check of the newest revision also serves those who wait behind this caller.
            IndexState newest = waits ? await index.Binding.OpenAsync(cancellation) : state;
            IndexCheck check = await CheckAloneAsync(newest, count, cancellation);
            _changes.FollowFrom(check.Revision);
            _recent = [.. _recent.AsSpan(_recent.Length < RecentMax ? 0 : 1), check.Memory];
            return _latest = check;
        }
        finally
        {
            _checking.Exit();
        }
    }

    private async ValueTask<IndexCheck> CheckAloneAsync(
        IndexState state, RepairCount count, CancellationToken cancellation)
    {
        for (int staleMax = StaleMax, setbacks = 0; ; state = await index.Binding.OpenAsync(cancellation))
        {
            long repaired = count.Items;
            try
            {
                if (await AdvanceAsync(state, staleMax, count, cancellation) is { } check)
                {
                    return check;
                }

                // Writes without the index go on during each round of repairs, which would never end.
                staleMax = UnrepairedMax;
            }
            catch (StaleReadException) when (index.Binding.Id != state.Id)
            {
                // Another build has given an item other keys, so the check begins again with another stored index.
                staleMax = StaleMax;
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The items that were repaired need no work at the next revision, but all others do again.
                setbacks = count.Items > repaired ? 0 : setbacks + 1;
                if (setbacks == SetbacksMax)
                {
                    throw new StoreException(StoreError.Compacted, new InvalidOperationException(
                        $"the history is compacted faster than {index} can be checked: keep it for longer"));
                }
            }
        }
    }

    /// <returns>Null if so many items were stale that they were repaired, and a later revision is needed.</returns>
    private async ValueTask<IndexCheck?> AdvanceAsync(
        IndexState state, int staleMax, RepairCount count, CancellationToken cancellation)
    {
        if (await FindSuspectsAsync(state, cancellation) is { } suspects)
        {
            return await ExamineAsync(suspects, state, staleMax, count, cancellation);
        }

        return new IndexCheck(state, []);
    }

    /// <inheritdoc cref="AdvanceAsync"/>
    private async ValueTask<IndexCheck?> ExamineAsync(
        SuspectItems suspects, IndexState state, int staleMax, RepairCount count, CancellationToken cancellation)
    {
        Dictionary<Bytes, StaleItem> stale = [];
        bool hasRepaired = false;
        await foreach (Suspect[] some in suspects.Items.Chunk(IndexRepair.ItemsMax))
        {
            foreach (StaleItem item in await Repair.ExamineAsync(some, state, ComparesChanges, cancellation))
            {
                stale[item.Name] = item with { Before = suspects.BeforeOf(item.Name) };
            }

            try
            {
                if (stale.Count > staleMax)
                {
                    await Repair.RepairAsync(stale.Values, state, cancellation);
                    count.Add(stale.Count);
                    stale.Clear();
                    hasRepaired = true;
                }
            }
            catch (StoreException exception) when (exception.IsWriteRefused && staleMax < UnrepairedMax)
            {
                staleMax = UnrepairedMax;
            }
        }

        if (!hasRepaired)
        {
            index.Comparison.NoteCheck(state, stale.Values);
            return new IndexCheck(state, stale);
        }

        try
        {
            await Repair.RepairAsync(stale.Values, state, cancellation);
            index.Comparison.NoteCheck(state, stale: []);
            count.Add(stale.Count);
            await MarkAsync(state, cancellation);
        }
        catch (StoreException exception) when (exception.IsWriteRefused)
        {
            // A full store takes the deletions of entries, but no mark. The next round finds what is left.
        }

        return null;
    }

    /// <returns>Null if the history of an embedded store proves that there are none.</returns>
    private async ValueTask<SuspectItems?> FindSuspectsAsync(IndexState state, CancellationToken cancellation)
    {
        IndexCheck? last = _latest;
        bool goesOn = last?.Revision <= state.Revision && _changes.GoesOnFrom(last.Revision);
        (Revision after, bool buildsOnLast) = CheckRules.Choose(state, last?.Memory, goesOn);
        if (!goesOn)
        {
            _changes.Stop();

            // If this check fails, the next must not take its new watch for one that goes on from the last check.
            (_latest, _recent, _past) = (null, [], null);
        }

        if (index.Store is KeyValueStore { IsReplicated: false } own && after.Value > 0
            && (buildsOnLast ? last!.Stale.Count == 0 : !await Repair.HasUnknownAsync(state, cancellation))
            && own.Prove(new(index.Layout, state.Id.Number, allowsState: true), after, state.Revision))
        {
            return null;
        }

        Revision since =
            buildsOnLast ? after : await index.Comparison.WidenAsync(state.Id, after, goesOn, cancellation);
        _hasWorked |= after - since >= CheckRules.RevisionsUnmarked;
        if (await _changes.ListAsync(since, state.Revision, cancellation) is not { } keys)
        {
            _hasWorked |= last is null || state.Through.Value == 0;
            IAsyncEnumerable<Suspect> scanned =
                Repair.ScanAsync(state, state.Through, ComparesChanges ? since : default(Revision?), cancellation);
            return new(scanned.Concat(Repair.ListUnknownAsync(state, cancellation)), _ => state.Through);
        }

        IEnumerable<Bytes> names = keys.Select(index.Layout.NameOfItem);
        Revision BeforeOf(Bytes name) => last!.Stale.GetValueOrDefault(name)?.Before ?? after;
        return buildsOnLast
            ? new(Named(names.Union(last!.Stale.Keys)), BeforeOf)
            : new(Named(names).Concat(Repair.ListUnknownAsync(state, cancellation)), _ => after);
    }

    /// <summary>Spares later checks some work. The caller's result does not depend on it.</summary>
    private async ValueTask TidyAsync(IndexState state, StaleItem[] stale, CancellationToken cancellation)
    {
        bool isDue = CheckRules.IsMarkDue(state, _hasWorked);
        if ((stale.Length == 0 && !isDue) || _isRefused || Interlocked.Exchange(ref _isTidying, true))
        {
            return;
        }

        try
        {
            await Repair.RepairAsync(stale, state, cancellation);
            index.Comparison.NoteCheck(state, stale: []);
            if (isDue)
            {
                _hasWorked = false;
                await MarkAsync(state, cancellation);
            }
        }
        catch (StoreException exception)
        {
            // The next check finds the same items, and a program that may not write need not try again.
            _isRefused = exception.Error is StoreError.PermissionDenied or StoreError.ReadOnly;
        }
        catch (StaleReadException)
        {
            // The program has left the stored index. The caller's result, corrected in memory, is right all the same.
        }
        finally
        {
            Volatile.Write(ref _isTidying, false);
        }
    }

    /// <summary>Does nothing if the mark has changed: another program's is as good.</summary>
    private async ValueTask MarkAsync(IndexState state, CancellationToken cancellation)
    {
        await index.Comparison.RecordChecksAsync(state.Id, cancellation);
        Bytes mark = index.Layout.MarkOf(state.Id.Number);
        Operation put = Operation.Put(mark, $"{state.Revision}");
        Operation[] puts = await index.Audit.IsBegunDistinctAsync(state, cancellation)
            ? [put, Operation.Put(index.Layout.DistinctOf(state.Id.Number), default)]
            : [put];
        for (IndexState? now = state; now is not null && now.Mark == state.Mark;)
        {
            Condition[] unchanged =
            [
                Condition.Unchanged(index.Layout.Catalog, now.Catalog.Modified),
                Condition.Unchanged(mark, state.Mark?.ModRevision ?? default),
            ];
            var write = new Transaction { When = unchanged, Then = puts };
            now = (await index.Store.TransactAsync(write, cancellation)).Succeeded
                ? null
                : (await index.Set.ReadAsync(revision: null, cancellation)).Of(state.Id);
        }
    }

    /// <param name="BeforeOf">For each name, a revision from before the item became stale.</param>
    private sealed record SuspectItems(IAsyncEnumerable<Suspect> Items, Func<Bytes, Revision> BeforeOf);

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
