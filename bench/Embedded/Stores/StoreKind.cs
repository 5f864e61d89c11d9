namespace Keelson.Bench.Embedded.Stores;

/// <summary>A store in the comparison.</summary>
/// <param name="Name">As in the table.</param>
/// <param name="Open">Opens the store in a folder, and creates it if it does not exist.</param>
internal sealed record StoreKind(string Name, Func<string, IEmbeddedStore> Open)
{
    /// <summary>Whether each write is synced, as far as we know; LiteDB leaves that to its log.</summary>
    public bool Syncs { get; private init; } = true;

    public static IReadOnlyList<StoreKind> All { get; } =
    [
        new("Keelson", static folder => new KeelsonStore(folder)),
        new("SQLite", static folder => new SqliteStore(folder)),
        new("LiteDB", static folder => new LiteStore(folder)) { Syncs = false },
        new("RocksDB", static folder => new RocksStore(folder)),
    ];

    public static StoreKind Find(string name) => All.First(kind => kind.Name == name);
}
