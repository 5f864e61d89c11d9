using Keelson.Store;

namespace Keelson.Workshop;

/// <summary>The ways to run one query, whatever the type of its keys.</summary>
/// <param name="Count">Outside a transaction if it gets none.</param>
internal sealed record ShelfQuery<T>(
    Func<int, string?, ValueTask<CollectionPage<T>>> GetPage,
    Func<CollectionTransaction?, ValueTask<long>> Count,
    Func<CollectionTransaction, ValueTask<IReadOnlyList<CollectionItem<T>>>> List,
    Func<CancellationToken, IAsyncEnumerable<CollectionState<T>>> Watch);

/// <summary>One program's collection and indexes.</summary>
/// <param name="Make">Converts from the model's type.</param>
/// <param name="Show">Converts to it.</param>
internal sealed record PartShelf<T>(
    Edition Edition, IKeelsonStore Store, StoreCollection<T> Parts, Func<Part, T> Make, Func<T, Part> Show)
{
    public StoreIndex<T, (string, int)>? ByGroup { get; init; }

    public StoreIndex<T, int?>? ByNumber { get; init; }

    public StoreIndex<T, string>? ByTag { get; init; }

    public ShelfQuery<T> Ask(PartQuery asked) => asked.Order switch
    {
        PartOrder.Name => Over(asked.Text is null ? Parts.ByKey : Parts.ByKey.StartingWith(asked.Text), asked),
        PartOrder.Group => Over(asked.Text is null ? ByGroup! : ByGroup!.WithFirst(asked.Text), asked),
        PartOrder.Number => Over(ByNumber!.From(asked.Low).Before(asked.Low + PartQuery.Numbers), asked),
        _ => Over(asked.Text is null ? ByTag! : ByTag!.StartingWith(asked.Text), asked),
    };

    public string Format(IEnumerable<CollectionItem<T>> items) =>
        string.Join('\n', items.Select(item => Format($"{item.Key}", item.Value)));

    /// <summary>Only the members that this program knows.</summary>
    public string Format(IEnumerable<StoredPart> parts) =>
        string.Join('\n', parts.Select(part => Format(part.Name, Make(part.Value))));

    public string Format(string name, T value)
    {
        Part part = Show(value);
        return $"{name}: {part.Group} {part.Rank} #{part.Number} [{part.Tags}] {part.Note} by {part.Stamp.Id}";
    }

    private ShelfQuery<T> Over<TKey>(CollectionQuery<T, TKey> range, PartQuery asked)
    {
        CollectionQuery<T, TKey> query = asked.Narrow(range, Show);
        return new(
            (size, token) => query.GetPageAsync(size, token),
            transaction => transaction?.CountAsync(query) ?? query.CountAsync(),
            transaction => transaction.ListAsync(query),
            query.WatchAsync);
    }
}
