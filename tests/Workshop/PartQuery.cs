using Keelson.Store;

namespace Keelson.Workshop;

internal enum PartOrder
{
    Name,
    Group,
    Number,
    Tag,
}

/// <summary>A random query, which the model answers with LINQ.</summary>
/// <param name="Text">Names and tags begin with it, and groups equal it. Null for all.</param>
/// <param name="Low">The first of <see cref="Numbers"/> numbers.</param>
internal sealed record PartQuery(PartOrder Order, string? Text, int Low)
{
    public const int Numbers = 8;

    public bool IsDescending { get; init; }

    /// <summary>For a predicate on the rank; null for none.</summary>
    public int? RankMin { get; init; }

    public int Skipped { get; init; }

    public int? Taken { get; init; }

    public CollectionQuery<T, TKey> Narrow<T, TKey>(CollectionQuery<T, TKey> query, Func<T, Part> show)
    {
        if (IsDescending)
        {
            query = query.Descending();
        }

        if (RankMin is not null)
        {
            query = query.Where(value => show(value).Rank >= RankMin);
        }

        return Taken is { } taken ? query.Skip(Skipped).Take(taken) : query.Skip(Skipped);
    }

    /// <param name="parts">In the order of their names.</param>
    public IEnumerable<StoredPart> Answer(IEnumerable<StoredPart> parts, Edition edition)
    {
        IEnumerable<StoredPart> sorted = parts
            .SelectMany(part => KeysOf(part, edition), static (part, key) => (Part: part, Key: key))
            .OrderBy(static each => each.Key.Text, StringComparer.Ordinal).ThenBy(static each => each.Key.Number)
            .Select(static each => each.Part);
        return (IsDescending ? sorted.Reverse() : sorted)
            .Where(part => !(part.Value.Rank < RankMin)).Skip(Skipped).Take(Taken ?? int.MaxValue);
    }

    private IEnumerable<(string Text, int Number)> KeysOf(StoredPart stored, Edition edition)
    {
        Part part = stored.Value;
        (string Text, int) group =
            edition == Edition.Second ? (part.Group.ToUpperInvariant(), 0) : (part.Group, part.Rank);
        IEnumerable<(string Text, int Number)> keys = Order switch
        {
            PartOrder.Name => [(stored.Name, 0)],
            PartOrder.Group => [group],
            PartOrder.Number => [("", part.Number ?? int.MinValue)],
            _ => part.ListTags().Distinct().Select(static tag => (tag, 0)),
        };
        return keys.Where(key => Order switch
        {
            PartOrder.Group => Text is null || key.Text == Text,
            PartOrder.Number => key.Number >= Low && key.Number < Low + Numbers,
            _ => key.Text.StartsWith(Text ?? "", StringComparison.Ordinal),
        });
    }
}
