using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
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
    private static readonly ConditionalWeakTable<JsonTypeInfo, ImmutableSortedSet<string>> MemberNames = [];

    private PrefixDeclarations? _declared;

    public StoredVersions Stored => field ??= declarations.VersionsOf(prefix);

    /// <summary>What this program declares for the collection's type.</summary>
    public ItemVersions Versions => Declared?.VersionsOf(contract.Type) ?? ItemVersions.First;

    /// <summary>The names of all members of the type, also of its nested objects and subclasses.</summary>
    public ImmutableSortedSet<string> Members =>
        MemberNames.GetValue(contract, static type => VersionRecord.SetOf(ListMembers(type, visited: [])));

    private PrefixDeclarations? Declared => _declared ??= declarations.Find(prefix);

    /// <inheritdoc cref="RequireAsync(CancellationToken)"/>
    public void Require()
    {
        if (NeedsReading())
        {
            CallerThread.Wait(Stored.ReadAsync(StoreCaller.Waiting));
        }

        RequireKnown();
    }

    /// <summary>Reads the record the first time, and before each refusal: a restore may have taken it back.</summary>
    /// <exception cref="ItemVersionException">The collection must declare later versions.</exception>
    public ValueTask RequireAsync(CancellationToken cancellation) => RequireAsync(isUnsure: false, cancellation);

    /// <inheritdoc cref="RequireAsync(CancellationToken)"/>
    /// <param name="isUnsure">Whether a write may have failed because the record has changed.</param>
    public async ValueTask RequireAsync(bool isUnsure, CancellationToken cancellation)
    {
        if (isUnsure || NeedsReading())
        {
            await Stored.ReadAsync(new StoreCaller(cancellation));
        }

        RequireKnown();
    }

    /// <summary>Records the version before its first write, and makes a write depend on the record.</summary>
    public async ValueTask GuardAsync(GuardedWrite write, CancellationToken cancellation)
    {
        VersionRecord record = await RecordAsync(earliest: 1, cancellation);
        if (!Stored.IsHidden)
        {
            write.RequireUnchanged(Stored.Key, record.Modified);
        }
    }

    /// <summary>Afterwards no item can be written in an earlier version than this collection's.</summary>
    public async ValueTask ShutEarlierOutAsync(CancellationToken cancellation)
    {
        await RequireAsync(isUnsure: true, cancellation);
        await RecordAsync(Versions.Latest, cancellation);
    }

    private static List<string> ListMembers(JsonTypeInfo contract, HashSet<Type> visited)
    {
        IEnumerable<Type?> parts =
        [
            contract.ElementType,
            .. contract.Properties.Select(static member => member.PropertyType),
            .. contract.PolymorphismOptions?.DerivedTypes.Select(static each => each.DerivedType) ?? [],
        ];
        List<string> names = [.. contract.Properties.Select(static member => member.Name)];
        foreach (Type part in parts.OfType<Type>().Where(visited.Add))
        {
            if (contract.Options.TryGetTypeInfo(part, out JsonTypeInfo? nested))
            {
                names.AddRange(ListMembers(nested, visited));
            }
        }

        return names;
    }

    private void RequireKnown()
    {
        Require(Declared?.Newest);
        Require(Stored.Known);
    }

    private void Require(VersionRecord? record)
    {
        if (Refuses(record))
        {
            throw new ItemVersionException(prefix, contract.Type, record, Versions.Latest);
        }
    }

    private bool NeedsReading() => Stored.Known is not { } known || Refuses(known);

    private bool Refuses([NotNullWhen(true)] VersionRecord? record) =>
        record is { Latest: > 1 } && !record.Admits(Versions.Latest, Members);

    private async ValueTask<VersionRecord> RecordAsync(int earliest, CancellationToken cancellation)
    {
        for (VersionRecord record = Stored.Known!; ; record = await Stored.ReadAsync(new StoreCaller(cancellation)))
        {
            Require(record);
            int version = Versions.Latest;
            VersionRecord wanted = version == 1 ? record : record.With(version, Members).From(earliest);
            if (ReferenceEquals(wanted, record))
            {
                return record;
            }

            await Stored.ReplaceAsync(wanted, cancellation);
        }
    }
}
