namespace Keelson.Bench.Embedded.Stores;

/// <summary>A store in the comparison.</summary>
/// <param name="Name">As in the table.</param>
/// <param name="Open">Opens the store in a folder, and creates it if it does not exist.</param>
internal sealed record StoreKind(string Name, Func<string, IEmbeddedStore> Open)
{
    /// <summary>Keelson with the disk and the signals that it has on Windows and macOS.</summary>
    public const string Portable = "portable";

    /// <summary>Whether each write is synced, as far as we know; LiteDB leaves that to its log.</summary>
    public bool Syncs { get; private init; } = true;

    public static IReadOnlyList<StoreKind> All { get; } =
    [
        new("Keelson", static folder => new KeelsonStore(folder)),
        new(Portable, OpenPortable),
        new("SQLite", static folder => new SqliteStore(folder)),
        new("LiteDB", static folder => new LiteStore(folder)) { Syncs = false },
        new("RocksDB", static folder => new RocksStore(folder)),
    ];

    public static StoreKind Find(string name) => All.First(kind => kind.Name == name);

    /// <summary>The switch holds for the whole process, which measures no other store.</summary>
    private static KeelsonStore OpenPortable(string folder)
    {
        AppContext.SetSwitch("Keelson.AvoidLinuxCalls", true);
        return new KeelsonStore(folder);
    }
}
