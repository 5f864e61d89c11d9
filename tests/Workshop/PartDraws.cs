namespace Keelson.Workshop;

/// <summary>Draws from so few names and keys that calls collide.</summary>
internal sealed class PartDraws(int seed, int names)
{
    private const int Numbers = 24;
    private const int Ranks = 4;

    private static readonly string[] Groups = ["a", "A", "AB", "b", "B"];
    private static readonly string[] Tags = ["x", "xy", "y", "z"];

    private readonly Random _random = new(seed);

    public int Below(int limit) => _random.Next(limit);

    public string DrawName() => $"{Below(names)}";

    public Part DrawPart(Stamp stamp) => new(
        Pick(Groups),
        Below(Ranks),
        Below(2) == 0 ? null : Below(Numbers),
        string.Join(' ', _random.GetItems(Tags, Below(3))),
        stamp,
        Below(4) == 0 ? null : $"note {Below(100)}");

    /// <summary>A change of one member, which keeps the keys in some indexes.</summary>
    public Func<Part?, Part> DrawChange(Stamp stamp)
    {
        (Part drawn, int member) = (DrawPart(stamp), Below(4));
        return old => (old is null ? drawn : member switch
        {
            0 => old with { Group = drawn.Group },
            1 => old with { Rank = drawn.Rank },
            2 => old with { Number = drawn.Number },
            _ => old with { Tags = drawn.Tags, Note = drawn.Note },
        }) with
        {
            Stamp = stamp with { Parent = old?.Stamp.Id ?? "" },
        };
    }

    public PartQuery DrawQuery(Edition edition)
    {
        PartOrder order = edition == Edition.Plain ? PartOrder.Name : (PartOrder)Math.Abs(Below(7) - 3);
        string text = order == PartOrder.Name ? $"{Below(10)}" : Pick(order == PartOrder.Group ? Groups : Tags);
        return new PartQuery(order, Below(3) == 0 ? null : text, Below(Numbers))
        {
            IsDescending = Below(2) == 0,
            RankMin = Below(3) == 0 ? Below(Ranks) : null,
            Skipped = Below(3) == 0 ? Below(5) : 0,
            Taken = Below(3) == 0 ? Below(6) : null,
        };
    }

    private string Pick(string[] texts) => texts[Below(texts.Length)];
}
