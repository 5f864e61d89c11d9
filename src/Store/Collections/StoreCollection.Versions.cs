using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Keelson.Store.Collections;
using Keelson.Store.Collections.Json;
using Keelson.Store.Collections.Versions;
using Keelson.Store.Collections.Writes;

namespace Keelson.Store;

// Versions of the items' type, and what a write keeps of the item that it replaces.
public sealed partial class StoreCollection<T>
{
    /// <summary>Null for a serializer of the program's own.</summary>
    private readonly VersionGate? _gate;

    /// <summary>Null for a serializer of the program's own.</summary>
    internal ItemFormat? Format => _json is null ? null : new ItemFormat(_json.Members, Versions);

    private ItemVersions Versions => _gate?.Versions ?? ItemVersions.First;

    /// <summary>
    /// Declares the next version of the items, for all collections of this store, prefix and type in this program. An
    /// item of an earlier version is migrated whenever it is read, and is stored in the latest when it is written.
    /// </summary>
    /// <example><code>
    /// var products = store.GetCollection&lt;Product&gt;("products/").Version(2, json => json.Rename("Name", "Title"));
    /// </code></example>
    /// <param name="version">2 in the first call, 3 in the next. Items begin with version 1.</param>
    /// <param name="migrate">
    /// Changes the JSON of the version before into that of this one, and depends on nothing else. A value that is no
    /// object is the member <c>$value</c>.
    /// </param>
    /// <returns>This collection.</returns>
    /// <exception cref="InvalidOperationException">An index was added before, or an item was written.</exception>
    /// <exception cref="NotSupportedException">The collection has a serializer of its own.</exception>
    public StoreCollection<T> Version(int version, Action<JsonObject> migrate)
    {
        ArgumentNullException.ThrowIfNull(migrate);
        if (_gate is null)
        {
            throw new NotSupportedException(
                $"expected JSON in {Prefix}, found an IValueSerializer: that has to keep versions in its own format");
        }

        _declarations.Open(Prefix).AddVersion(typeof(T), version, migrate, _gate);
        return this;
    }

    /// <summary>
    /// Stores all items in the latest version, while other writes go on. After a cancellation or a crash, the next call
    /// does what is left. From the first call on, programs that declare an earlier version cannot use the collection.
    /// </summary>
    /// <param name="progress">Receives the number of items that this call has migrated so far.</param>
    /// <param name="cancellationToken">Ends the work; what was done stays.</param>
    /// <returns>The number of items that had an earlier version.</returns>
    public async Task<long> MigrateAsync(
        IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (_gate is not null)
        {
            await _gate.ShutEarlierOutAsync(cancellationToken);
        }

        return await WriteAllAsync(ListMigrationsAsync(cancellationToken), progress, cancellationToken);
    }

    /// <inheritdoc cref="VersionGate.RequireAsync(CancellationToken)"/>
    internal ValueTask RequireVersionAsync(CancellationToken cancellation) =>
        _gate?.RequireAsync(cancellation) ?? default;

    /// <summary>
    /// The stored form of a value that replaces an item, with the members that this type does not know.
    /// </summary>
    /// <param name="before">Null if there is no item.</param>
    /// <param name="value">From <see cref="Serialize"/>.</param>
    /// <exception cref="ItemVersionException">The item is too new.</exception>
    /// <exception cref="ArgumentException">An unknown member may or may not belong to a part of the value.</exception>
    internal Bytes Replace(KeyValue? before, Bytes value)
    {
        if (Format is not { } format)
        {
            return value;
        }

        _gate!.Stored.NoteWrite(typeof(T));
        return format.Close(
            before is null ? value : UnknownMemberMerge.Keep(before.Key, format.Open(before), value, format.Known));
    }

    /// <exception cref="ItemVersionException">The item is too new.</exception>
    internal ItemStep? Deleting(KeyValue? before)
    {
        if (before is not null && _json is not null)
        {
            Versions.Open(before);
        }

        return before is null ? null : new ItemStep(Value: null);
    }

    private bool IsOld(KeyValue item) =>
        _json is not null && VersionEnvelope.Open(item.Value).Version < Versions.Latest && !IsNoItem(item);

    /// <summary>Each page is read at the newest revision, so that a compaction does not end a long migration.</summary>
    private async IAsyncEnumerable<(Bytes, int, ItemWrite)> ListMigrationsAsync(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var pages = new RangePages(Store, Keys) { ReadsNewest = true };
        while (await pages.ReadAsync(cancellation) is { } page)
        {
            foreach (KeyValue item in page.KeyValues.Where(IsOld))
            {
                yield return (item.Key, item.Value.Length, WriteOf(item.Key, Migrating));
            }
        }
    }

    private ItemStep? Migrating(KeyValue? item) =>
        item is not null && IsOld(item) ? new ItemStep(Replace(item, Serialize(Decode(item))), item.Lease) : null;
}
