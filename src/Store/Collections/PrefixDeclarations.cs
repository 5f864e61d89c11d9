using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Keelson.Store.Collections.Versions;
using Keelson.Store.Indexes;

namespace Keelson.Store.Collections;

/// <summary>The indexes and versions that a program has declared for one prefix of one store.</summary>
internal sealed class PrefixDeclarations(IndexSet indexes)
{
    private readonly Lock _lock = new();

    /// <summary>A migration leads to one type, so a collection of another type does not share it.</summary>
    private readonly ConcurrentDictionary<Type, ItemVersions> _versions = [];

    public IndexSet Indexes => indexes;

    /// <summary>The record that the declared versions will lead to. It already applies to this program.</summary>
    public VersionRecord Newest { get; private set; } = VersionRecord.First;

    public ItemVersions VersionsOf(Type type) => _versions.GetValueOrDefault(type, ItemVersions.First);

    /// <summary>Does nothing for a version that is declared already.</summary>
    public void AddVersion(Type type, int version, Action<JsonObject> migrate, VersionGate gate)
    {
        lock (_lock)
        {
            ItemVersions known = VersionsOf(type);
            if (version < 2 || version > known.Latest + 1)
            {
                throw new ArgumentOutOfRangeException(
                    nameof(version),
                    $"expected version {known.Latest + 1} for {indexes.Layout.Items}, found {version}: items begin "
                    + "with version 1, and each later one is declared in order");
            }

            if (version <= known.Latest)
            {
                return;
            }

            if (Array.Find(indexes.Declared, index => index.ValueType == type) is { } earlier)
            {
                throw new InvalidOperationException(
                    $"expected the versions before the indexes, found {earlier} first: call Version before AddIndex");
            }

            if (gate.Stored.HasWritten(type))
            {
                throw new InvalidOperationException(
                    $"expected the versions of {indexes.Layout.Items} before the first write, found that this program "
                    + $"has written a {type.Name} as version {known.Latest}, which would be migrated although it has "
                    + "the new form: call Version at the program's start");
            }

            _versions[type] = known.With(migrate);
            Newest = Newest.With(version, gate.Members);
        }
    }
}
