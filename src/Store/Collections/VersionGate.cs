using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store.Collections.Versions;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>
/// Keeps a collection of JSON values from reading or writing items under the wrong version, and records its own.
/// </summary>
internal sealed class VersionGate(StoreDeclarations declarations, Bytes prefix, JsonTypeInfo contract)
{
    private PrefixDeclarations? _declared;

    /// <summary>The version that this collection has last recorded, or was not allowed to.</summary>
    private int _announced = 1;

    public StoredVersions Stored => field ??= declarations.VersionsOf(prefix);

    /// <summary>What this program declares for the collection's type.</summary>
    public ItemVersions Versions => Declared?.VersionsOf(contract.Type) ?? ItemVersions.First;

    public ImmutableSortedSet<string> Members => MemberNames.Of(contract);

    private PrefixDeclarations? Declared => _declared ??= declarations.Find(prefix);

    /// <inheritdoc cref="RequireAsync(CancellationToken)"/>
    public void Require()
    {
        ValueTask required = RequireAsync(isUnsure: false, StoreCaller.Waiting);
        if (!required.IsCompletedSuccessfully)
        {
            CallerThread.Wait(required);
        }
    }

    /// <summary>
    /// Reads the record the first time, and before each refusal: a restore may have taken it back. The first use of a
    /// later version records that version, if the store allows it.
    /// </summary>
    /// <exception cref="ItemVersionException">The collection must declare later versions.</exception>
    public ValueTask RequireAsync(CancellationToken cancellation) => RequireAsync(isUnsure: false, cancellation);

    /// <inheritdoc cref="RequireAsync(CancellationToken)"/>
    /// <param name="isUnsure">Whether a write may have failed because the record has changed.</param>
    public ValueTask RequireAsync(bool isUnsure, CancellationToken cancellation) =>
        !isUnsure && IsFirst(Stored.Known) ? default : RequireAsync(isUnsure, new StoreCaller(cancellation));

    /// <summary>Makes a write depend on a record that has its version.</summary>
    public async ValueTask GuardAsync(GuardedWrite write, CancellationToken cancellation)
    {
        VersionRecord record = Stored.Known is var known && IsFirst(known)
            ? known
            : await RecordAsync(earliest: 1, new StoreCaller(cancellation));
        if (!Stored.IsHidden)
        {
            write.RequireUnchanged(Stored.Key, record.Modified);
        }
    }

    /// <summary>Afterwards no item can be written in an earlier version than this collection's.</summary>
    public async ValueTask ShutEarlierOutAsync(CancellationToken cancellation)
    {
        await RequireAsync(isUnsure: true, cancellation);
        await RecordAsync(Versions.Latest, new StoreCaller(cancellation));
    }

    /// <summary>Whether neither the store nor this program has a second version. Nothing is refused then.</summary>
    private bool IsFirst([NotNullWhen(true)] VersionRecord? record) =>
        record is { Latest: 1 } && Declared?.Newest is null or { Latest: 1 };

    private async ValueTask RequireAsync(bool isUnsure, StoreCaller caller)
    {
        if (isUnsure || Stored.Known is not { } known || Refuses(known))
        {
            await Stored.ReadAsync(caller);
        }

        Require(Declared?.Newest);
        Require(Stored.Known);
        if (_declared?.Newest.Latest > _announced && Versions.Latest > _announced)
        {
            await AnnounceAsync(caller);
        }
    }

    private async ValueTask AnnounceAsync(StoreCaller caller)
    {
        int version = Versions.Latest;
        try
        {
            if (!Stored.IsWriteRefused)
            {
                await RecordAsync(earliest: 1, caller);
            }
        }
        catch (StoreException refusal) when (refusal.IsWriteRefused)
        {
            // Reading needs no record, and each write tries again.
            Stored.IsWriteRefused = true;
        }

        _announced = version;
    }

    private void Require(VersionRecord? record)
    {
        if (Refuses(record))
        {
            throw new ItemVersionException(prefix, contract.Type, record, Versions.Latest);
        }
    }

    private bool Refuses([NotNullWhen(true)] VersionRecord? record) =>
        record is { Latest: > 1 } && !record.Admits(Versions.Latest, Members);

    private async ValueTask<VersionRecord> RecordAsync(int earliest, StoreCaller caller)
    {
        for (VersionRecord record = Stored.Known!; ; record = await Stored.ReadAsync(caller))
        {
            Require(record);
            int version = Versions.Latest;
            VersionRecord wanted = version == 1 ? record : record.With(version, Members).From(earliest);
            if (ReferenceEquals(wanted, record))
            {
                return record;
            }

            await Stored.ReplaceAsync(wanted, caller);
        }
    }
}
