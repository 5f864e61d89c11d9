namespace Keelson.Objects.Rules;

internal enum Re2Anchor
{
    TextStart,
    TextEnd,
    LineStart,
    LineEnd,
    WordBoundary,
    NoWordBoundary,
}

/// <summary>A parsed regular expression.</summary>
/// <param name="Size">The number of steps that it compiles to.</param>
/// <param name="Repeats">The largest product of the counts of nested repetitions.</param>
internal abstract record Re2Node(long Size, int Repeats)
{
    public sealed record Character(Re2Set Set) : Re2Node(1, 1);

    public sealed record Assertion(Re2Anchor Anchor) : Re2Node(1, 1);

    public sealed record Sequence(List<Re2Node> Parts)
        : Re2Node(Parts.Sum(static part => part.Size), Parts.Count == 0 ? 1 : Parts.Max(static part => part.Repeats));

    public sealed record Alternation(List<Re2Node> Parts)
        : Re2Node(Parts.Sum(static part => part.Size + 2) - 2, Parts.Max(static part => part.Repeats));

    public sealed record Repetition(Re2Node Body, int Min, int? Max, bool IsGreedy) : Re2Node(
        (Max ?? Math.Max(Min, 1)) * (Body.Size + 1) - Min + (Max is null ? 1 : 0),
        Math.Max(Max ?? Min, 1) * Body.Repeats)
    {
        public int Copies => Max ?? Math.Max(Min, 1);
    }
}
