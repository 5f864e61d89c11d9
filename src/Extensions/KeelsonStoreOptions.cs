using Keelson.Store;

namespace Keelson.Extensions;

/// <summary>
/// Where a program's store is and how it behaves. The configuration section <c>Keelson</c> sets these properties, and
/// those of <see cref="Store"/> in its section <c>Store</c>.
/// </summary>
public sealed class KeelsonStoreOptions
{
    /// <summary>The store's directory. It is created if it does not exist.</summary>
    public string Directory { get; set; } = "./data";

    /// <summary>Whether the store needs no directory and is gone with the program: for tests.</summary>
    public bool InMemory { get; set; }

    /// <summary>
    /// How long earlier revisions stay readable at least; null for ever. Afterwards the program's host compacts them,
    /// which gives their space back. The default of an hour applies only to a store without a retention of its own.
    /// </summary>
    public TimeSpan? HistoryRetention
    {
        get;
        set => (field, HasChosenRetention) = (value, true);
    } = TimeSpan.FromHours(1);

    /// <summary>
    /// Whether the program's code has set it. The configuration gives way to a store's own retention.
    /// </summary>
    internal bool HasChosenRetention { get; set; }

    /// <summary>Sizes and limits.</summary>
    public StoreOptions Store { get; set; } = new();
}
