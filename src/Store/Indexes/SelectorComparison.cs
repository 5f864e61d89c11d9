using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store.Collections;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Compares the results of a selector with a stored index, because a constant or a method that it uses may have
/// changed. Each start compares samples. Each build of the program compares all items once, and records in the store
/// how far it has come. Another build that shares the index may compute other keys for an item that it writes later, so
/// each check compares the items that have changed. An item counts as compared only once it has entries, since any of
/// those builds may be the one that gives them.
/// </summary>
internal sealed class SelectorComparison(DeclaredIndex index, Delegate selector)
{
    /// <summary>
    /// The first use of an index waits for this many items. The others are compared in the background.
    /// </summary>
    private const int AwaitedMax = 10_000;

    /// <summary>The items at each end of the collection, and the different keys, that are samples.</summary>
    private const int Samples = 12;

    private const int ListedKeysMax = 2000;
    private const int BuildsMax = 8;

    /// <summary>
    /// The program's files are read at the declaration, before a deployment can replace them. The selector and the type
    /// may come from a plug-in, which is not among those files.
    /// </summary>
    private readonly string _build = Hash64.Compute(
        Encoding.UTF8.GetBytes(string.Join(
            ' ',
            selector.Method.DeclaringType,
            selector.Method.Name,
            selector.Method.Module.ModuleVersionId,
            index.ValueType.Module.ModuleVersionId)),
        ProgramBuild.Hash).ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>An index that this program has begun or compared in full since its last <c>BuildAsync</c>.</summary>
    private object? _agreeing;

    private volatile Agreement _agreement = new(default, default);

    /// <summary>Whether the store has refused this build's record, so that only the memory has its progress.</summary>
    private volatile bool _isRefused;

    /// <summary>
    /// If not, no changed item needs a comparison. Each build then removes the others from the record, so that they
    /// compare all items if they come back.
    /// </summary>
    public bool HasOtherWriters => index.Store is not KeyValueStore { IsReplicated: false };

    private IndexLayout Layout => index.Layout;

    private QueryRange AllItems => QueryRange.OfPrefix(Layout.Items);

    /// <summary>Compares as much as a program waits for before it uses a stored index.</summary>
    /// <param name="known">The names of items that have differed before.</param>
    /// <returns>The name of an item for which the index has other keys, or else the items that are left.</returns>
    public async ValueTask<(Bytes? Differing, QueryRange? Left)> BeginAsync(
        IndexState state, ListedIndex listed, Bytes[] known, CancellationToken cancellation)
    {
        IndexId id = state.Id;
        if (await CompareSamplesAsync(id, known, state.Revision, cancellation) is { } sample)
        {
            return (sample, null);
        }

        ComparedBuild? own = Array.Find((await ReadAsync(id, cancellation)).Builds, IsOwn);
        if (own is null && !listed.Sample.IsEmpty && state.Through.Value == 0)
        {
            // Another build has begun this index because of a difference, which its entries do not show yet.
            return (listed.Sample, null);
        }

        _agreement = new Agreement(id, own?.Through ?? state.Through);
        return FindLeft(own) is { } left
            ? await CompareItemsAsync(id, left, AwaitedMax, cancellation)
            : (null, null);
    }

    /// <summary>The revision after which a check must examine the changed items, in order to compare them.</summary>
    /// <param name="after">That which the check needs for itself. Another build's mark may have moved it on.</param>
    /// <param name="goesOn">If not, a restore may have brought back items that this program has never seen.</param>
    public async ValueTask<Revision> WidenAsync(IndexId id, Revision after, bool goesOn, CancellationToken cancellation)
    {
        Revision through = goesOn || _isRefused ? ThroughOf(id) : default;
        if (!HasOtherWriters || through >= after)
        {
            return after;
        }

        Revision recorded = Array.Find((await ReadAsync(id, cancellation)).Builds, IsOwn)?.Through ?? default;
        return Math.Min(after, Math.Max(through, recorded));
    }

    /// <summary>A check has compared the items that have changed up to its revision.</summary>
    /// <param name="stale">Those that have no entries yet.</param>
    public void NoteCheck(IndexState state, IEnumerable<StaleItem> stale)
    {
        long through = state.Revision;
        foreach (StaleItem item in stale.Where(static item => item.Modified.Value > 0))
        {
            through = Math.Min(through, item.Modified - 1);
        }

        _agreement = new Agreement(state.Id, through);
    }

    /// <summary>Spares the next start of this build the changes that the checks have compared.</summary>
    public async ValueTask RecordChecksAsync(IndexId id, CancellationToken cancellation)
    {
        // A restore or later builds may have removed its record. The next start then compares from the first name.
        ComparedBuild? Advance(ComparedBuild? own) => own is null
            ? new ComparedBuild(_build, ThroughOf(id), Next: default(Bytes))
            : ThroughOf(id) is var through && through > own.Through ? own with { Through = through } : null;
        if (HasOtherWriters)
        {
            await WriteAsync(id, Advance, cancellation);
        }
    }

    /// <summary>Whether an item has current entries for other keys than the selector returns.</summary>
    public bool Differs(KeyValue? item, ReceiptPart stored) =>
        stored.IsCurrent && !IndexKeys.AreUnknown(stored.Keys)
        && index.FindKeys(new StoredItem(item!)) is var keys
        && !IndexKeys.AreUnknown(keys) && !new HashSet<Bytes>(keys).SetEquals(stored.Keys);

    /// <summary>Gives up a stored index for an item that differs.</summary>
    /// <returns>False if the selector is at fault, because no other build can have written the entry.</returns>
    public async ValueTask<bool> TryLeaveAsync(IndexId id, Bytes name, CancellationToken cancellation) =>
        index.Binding.TryLeave(id, name, (await ReadAsync(id, cancellation)).Builds is not [var only] || !IsOwn(only));

    /// <summary>If one of the remaining items differs, the next use of the index builds a new one.</summary>
    public void FinishLater(IndexId id, QueryRange? rest)
    {
        if (rest is not null)
        {
            // If the store is closed before the end, the next start continues.
            _ = Task.Run(async () => await FinishAsync(id, rest).IgnoreFailure());
        }
    }

    /// <summary>Compares every item, unless this program has just done so, or has begun the index itself.</summary>
    /// <returns>The name of an item for which the selector returns other keys; null if there is none.</returns>
    public async ValueTask<Bytes?> FindDifferingAsync(IndexId id, CancellationToken cancellation)
    {
        Bytes? differing = id.Equals(_agreeing)
            ? null
            : (await CompareItemsAsync(id, AllItems, long.MaxValue, cancellation)).Differing;
        _agreeing = null;
        return differing;
    }

    public void NoteAgreement(IndexId id) => _agreeing = id;

    /// <summary>The write that records this build as agreeing with an index that it begins.</summary>
    public Operation RecordOfNew(IndexId id) =>
        Operation.Put(Layout.BuildsOf(id.Number), ComparedBuild.Encode([new(_build, Through: default)]));

    /// <summary>The items that this build has yet to compare; null if there are none.</summary>
    private QueryRange? FindLeft(ComparedBuild? own) => own switch
    {
        null => AllItems,
        { Next: { } next } => AllItems.From(Layout.ItemOf(next)),
        _ => null,
    };

    private bool IsOwn(ComparedBuild compared) => compared.Build == _build;

    private Revision ThroughOf(IndexId id) => _agreement is var known && known.Index == id ? known.Through : default;

    private async Task FinishAsync(IndexId id, QueryRange? rest)
    {
        while (rest is { } range && index.Binding.Id == id)
        {
            try
            {
                (Bytes? differing, rest) = await CompareItemsAsync(id, range, ListedKeysMax, CancellationToken.None);
                if (differing is { } name)
                {
                    await TryLeaveAsync(id, name, CancellationToken.None);
                }
            }
            catch (StoreException failure) when (failure.IsTransient)
            {
                await Task.Delay(failure.RetryDelay);
            }
        }
    }

    /// <summary>Records how far the build has come, unless an item differs.</summary>
    /// <inheritdoc cref="BeginAsync" path="/returns"/>
    private async ValueTask<(Bytes? Differing, QueryRange? Left)> CompareItemsAsync(
        IndexId id, QueryRange range, long itemsMax, CancellationToken cancellation)
    {
        bool isFromStart = range.Start == AllItems.Start;
        for (long compared = 0; compared < itemsMax; compared += ListedKeysMax)
        {
            (List<Bytes> keys, bool hasMore, _) =
                await PointReads.ListAsync(index.Store, range, ListedKeysMax, revision: null, cancellation);
            foreach (Bytes[] names in keys.Select(Layout.NameOfItem).Chunk(IndexRepair.ItemsMax))
            {
                if (await CompareAsync(id, names, revision: null, cancellation) is { } differing)
                {
                    return (differing, null);
                }
            }

            if (!hasMore)
            {
                if (isFromStart)
                {
                    _agreeing = id;
                }

                await RecordAsync(id, left: null, cancellation);
                return (null, null);
            }

            range = range.Behind(keys[^1]);
        }

        await RecordAsync(id, range, cancellation);
        return (null, range);
    }

    private async ValueTask<(ComparedBuild[] Builds, Revision Modified)> ReadAsync(
        IndexId id, CancellationToken cancellation)
    {
        Bytes[] key = [Layout.BuildsOf(id.Number)];
        KeyValue? found = (await PointReads.ReadAsync(index.Store, key, revision: null, cancellation)).Found[0];
        ComparedBuild[] builds = ComparedBuild.Read(found);
        return (HasOtherWriters || Array.TrueForAll(builds, IsOwn) ? builds : [], found?.ModRevision ?? default);
    }

    /// <param name="left">The items that are not compared yet; null for none.</param>
    private ValueTask RecordAsync(IndexId id, QueryRange? left, CancellationToken cancellation)
    {
        Bytes? next = left is { Start: var start } ? Layout.NameOfItem(start) : default(Bytes?);

        // Another instance of this build may have come further.
        ComparedBuild? Advance(ComparedBuild? own) =>
            FindLeft(own) is { } recorded && (left is not { } rest || recorded.Contains(rest.Start))
                ? new ComparedBuild(_build, ThroughOf(id), next)
                : null;
        return WriteAsync(id, Advance, cancellation);
    }

    /// <summary>Other builds rely on the record to know of this one, so a write that conflicts is repeated.</summary>
    /// <param name="advance">Gets this build's record, if it has one. It returns null to leave that as it is.</param>
    private async ValueTask WriteAsync(
        IndexId id, Func<ComparedBuild?, ComparedBuild?> advance, CancellationToken cancellation)
    {
        Bytes key = Layout.BuildsOf(id.Number);
        while ((await index.Set.ReadAsync(revision: null, cancellation)).Catalog is { } catalog && catalog.Has(id))
        {
            (ComparedBuild[] builds, Revision modified) = await ReadAsync(id, cancellation);
            if (advance(Array.Find(builds, IsOwn)) is not { } own)
            {
                return;
            }

            Bytes value = ComparedBuild.Encode(builds.Where(build => !IsOwn(build)).Prepend(own).Take(BuildsMax));
            var write = new Transaction
            {
                When = [Condition.Unchanged(Layout.Catalog, catalog.Modified), Condition.Unchanged(key, modified)],
                Then = [Operation.Put(key, value)],
            };
            try
            {
                if ((await index.Store.TransactAsync(write, cancellation)).Succeeded)
                {
                    _isRefused = false;
                    return;
                }
            }
            catch (StoreException refusal) when (refusal.IsWriteRefused)
            {
                // A program that may only read compares at each start.
                _isRefused = true;
                return;
            }
        }
    }

    /// <returns>The name of a sample for which the stored index has other keys; null if there is none.</returns>
    private async ValueTask<Bytes?> CompareSamplesAsync(
        IndexId id, Bytes[] known, Revision revision, CancellationToken cancellation)
    {
        HashSet<Bytes> names = [.. known];
        var receipts = QueryRange.OfPrefix(Layout.Receipts);
        foreach (QueryRange end in new[] { receipts, receipts with { IsDescending = true } })
        {
            // etcd reads a whole range to find its end.
            if (!end.IsDescending || index.Store is KeyValueStore)
            {
                List<Bytes> keys = (await PointReads.ListAsync(index.Store, end, Samples, revision, cancellation)).Keys;
                names.UnionWith(keys.ConvertAll(Layout.NameOfReceipt));
            }
        }

        // A rare key, such as a status that few items have, is as likely to change as a common one.
        Bytes entries = Layout.EntriesOf(id.Number);
        QueryRange rest = IndexKeys.Known.Below(entries);
        for (int count = 0; count < Samples
            && (await PointReads.ListAsync(index.Store, rest, 1, revision, cancellation)).Keys is [var entry]; count++)
        {
            (Bytes key, Bytes name) = IndexKeys.Split(new Bytes(entry.Memory[entries.Length..]));
            names.Add(name);
            rest = rest.From(QueryRange.OfPrefix(IndexLayout.Concat(entries, key)).End);
        }

        return await CompareAsync(id, [.. names], revision, cancellation);
    }

    /// <inheritdoc cref="CompareSamplesAsync"/>
    /// <param name="revision">Null for the newest.</param>
    private async ValueTask<Bytes?> CompareAsync(
        IndexId id, Bytes[] samples, Revision? revision, CancellationToken cancellation)
    {
        Bytes[] read = [.. Array.ConvertAll(samples, Layout.ItemOf), .. Array.ConvertAll(samples, Layout.ReceiptOf)];
        KeyValue?[] found = (await PointReads.ReadAsync(index.Store, read, revision, cancellation)).Found;
        for (int at = 0; at < samples.Length; at++)
        {
            ReceiptPart stored = Receipt.Read(found[at], found[samples.Length + at]).Of(id.Number);
            if (Differs(found[at], stored))
            {
                return samples[at];
            }

            // An item that another build could not place may be older than the mark, and get its entries from a third.
            if (found[at] is { } item && IndexKeys.AreUnknown(stored.Keys) && item.ModRevision <= ThroughOf(id)
                && !IndexKeys.AreUnknown(index.FindKeys(new StoredItem(item))))
            {
                _agreement = new Agreement(id, item.ModRevision - 1);
            }
        }

        return null;
    }

    /// <param name="Through">The items that have changed after it are still to be compared.</param>
    private sealed record Agreement(IndexId Index, Revision Through);
}
