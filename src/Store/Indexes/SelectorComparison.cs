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
/// each check compares the items that have changed.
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
        if (await CompareSamplesAsync(id.Number, known, state.Revision, cancellation) is { } sample)
        {
            return (sample, null);
        }

        ComparedBuild[] builds = await ReadBuildsAsync(id, cancellation);
        ComparedBuild? own = Array.Find(builds, IsOwn);
        if (own is null && !listed.Sample.IsEmpty && state.Through.Value == 0)
        {
            // Another build has begun this index because of a difference, which its entries do not show yet.
            return (listed.Sample, null);
        }

        _agreement = new Agreement(id, own?.Through ?? state.Through);
        return FindLeft(builds) is { } left
            ? await CompareItemsAsync(id, left, AwaitedMax, cancellation)
            : (null, null);
    }

    /// <summary>The revision after which a check must examine the changed items, in order to compare them.</summary>
    /// <param name="after">That which the check needs for itself. Another build's mark may have moved it on.</param>
    public async ValueTask<Revision> WidenAsync(IndexId id, Revision after, CancellationToken cancellation)
    {
        Revision through = ThroughOf(id);
        if (!HasOtherWriters || through >= after)
        {
            return after;
        }

        Revision recorded = Array.Find(await ReadBuildsAsync(id, cancellation), IsOwn)?.Through ?? default;
        return Math.Min(after, Math.Max(through, recorded));
    }

    /// <summary>A check has compared the items that have changed up to its revision.</summary>
    public void NoteCheck(IndexState state) => _agreement = new Agreement(state.Id, state.Revision);

    /// <summary>Spares the next start of this build the changes that the checks have compared.</summary>
    public async ValueTask RecordChecksAsync(IndexId id, CancellationToken cancellation)
    {
        ComparedBuild[] builds = HasOtherWriters ? await ReadBuildsAsync(id, cancellation) : [];
        if (Array.Find(builds, IsOwn) is { } own && ThroughOf(id) is var through && through > own.Through)
        {
            await WriteAsync(id, builds, own with { Through = through }, cancellation);
        }
    }

    /// <summary>Whether an item has current entries for other keys than the selector returns.</summary>
    public bool Differs(KeyValue? item, ReceiptPart stored) =>
        stored.IsCurrent && !IndexKeys.AreUnknown(stored.Keys)
        && index.FindKeys(new StoredItem(item!)) is var keys
        && !IndexKeys.AreUnknown(keys) && !new HashSet<Bytes>(keys).SetEquals(stored.Keys);

    /// <summary>Whether another build can have written an entry, so that the selector is not at fault.</summary>
    public async ValueTask<bool> IsSharedAsync(IndexId id, CancellationToken cancellation) =>
        !Array.TrueForAll(await ReadBuildsAsync(id, cancellation), IsOwn);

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
    private QueryRange? FindLeft(ComparedBuild[] builds) => Array.Find(builds, IsOwn) switch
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
                    index.Binding.TryLeave(id, name);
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
                if (await CompareAsync(id.Number, names, revision: null, cancellation) is { } differing)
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

    private async ValueTask<ComparedBuild[]> ReadBuildsAsync(IndexId id, CancellationToken cancellation)
    {
        Bytes[] key = [Layout.BuildsOf(id.Number)];
        KeyValue?[] found = (await PointReads.ReadAsync(index.Store, key, revision: null, cancellation)).Found;
        ComparedBuild[] builds = ComparedBuild.Read(found[0]);
        return HasOtherWriters || Array.TrueForAll(builds, IsOwn) ? builds : [];
    }

    /// <param name="left">The items that are not compared yet; null for none.</param>
    private async ValueTask RecordAsync(IndexId id, QueryRange? left, CancellationToken cancellation)
    {
        ComparedBuild[] builds = await ReadBuildsAsync(id, cancellation);

        // Another instance of this build may have come further.
        if (FindLeft(builds) is { } recorded && (left is not { } own || recorded.Contains(own.Start)))
        {
            Bytes? next = left is { Start: var start } ? Layout.NameOfItem(start) : default(Bytes?);
            await WriteAsync(id, builds, new ComparedBuild(_build, ThroughOf(id), next), cancellation);
        }
    }

    /// <summary>If the record is lost or refused, the next start only compares again.</summary>
    private async ValueTask WriteAsync(
        IndexId id, ComparedBuild[] builds, ComparedBuild own, CancellationToken cancellation)
    {
        if (index.Set.Catalog is not { } catalog || !catalog.Has(id))
        {
            return;
        }

        Bytes value = ComparedBuild.Encode(builds.Where(build => !IsOwn(build)).Prepend(own).Take(BuildsMax));
        var write = new Transaction
        {
            When = [Condition.Unchanged(Layout.Catalog, catalog.Modified)],
            Then = [Operation.Put(Layout.BuildsOf(id.Number), value)],
        };
        try
        {
            await index.Store.TransactAsync(write, cancellation);
        }
        catch (StoreException refusal) when (refusal.IsWriteRefused)
        {
            // A program that may only read compares at each start.
        }
    }

    /// <returns>The name of a sample for which the stored index has other keys; null if there is none.</returns>
    private async ValueTask<Bytes?> CompareSamplesAsync(
        int number, Bytes[] known, Revision revision, CancellationToken cancellation)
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
        Bytes entries = Layout.EntriesOf(number);
        QueryRange rest = IndexKeys.Known.Below(entries);
        for (int count = 0; count < Samples
            && (await PointReads.ListAsync(index.Store, rest, 1, revision, cancellation)).Keys is [var entry]; count++)
        {
            (Bytes key, Bytes name) = IndexKeys.Split(new Bytes(entry.Memory[entries.Length..]));
            names.Add(name);
            rest = rest.From(QueryRange.OfPrefix(IndexLayout.Concat(entries, key)).End);
        }

        return await CompareAsync(number, [.. names], revision, cancellation);
    }

    /// <inheritdoc cref="CompareSamplesAsync"/>
    /// <param name="revision">Null for the newest.</param>
    private async ValueTask<Bytes?> CompareAsync(
        int number, Bytes[] samples, Revision? revision, CancellationToken cancellation)
    {
        Bytes[] read = [.. Array.ConvertAll(samples, Layout.ItemOf), .. Array.ConvertAll(samples, Layout.ReceiptOf)];
        KeyValue?[] found = (await PointReads.ReadAsync(index.Store, read, revision, cancellation)).Found;
        for (int at = 0; at < samples.Length; at++)
        {
            if (Differs(found[at], Receipt.Read(found[at], found[samples.Length + at]).Of(number)))
            {
                return samples[at];
            }
        }

        return null;
    }

    /// <param name="Through">The items that have changed after it are still to be compared.</param>
    private sealed record Agreement(IndexId Index, Revision Through);
}
