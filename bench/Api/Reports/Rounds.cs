namespace Keelson.Bench.Api.Reports;

/// <summary>Combines the results of several rounds. On a shared machine a single round says little.</summary>
internal static class Rounds
{
    /// <summary>Each figure's median round, with the lowest value.</summary>
    /// <param name="rounds">At least one; all with the same figures.</param>
    public static List<Figure> Combine(IReadOnlyList<IReadOnlyList<Figure>> rounds) =>
        rounds.Count == 1
            ? [.. rounds[0]]
            : [.. rounds[0].Select((_, index) => Median([.. rounds.Select(round => round[index])]))];

    /// <summary>Replaces each goal by another program's figure of the same name, or by none.</summary>
    public static List<Figure> WithGoals(List<Figure> figures, List<Figure> goals) =>
        figures.ConvertAll(figure => figure with { Goal = goals.Find(goal => goal.Name == figure.Name)?.Value });

    private static Figure Median(List<Figure> figures)
    {
        figures.Sort(static (left, right) => left.Value.CompareTo(right.Value));
        return figures[figures.Count / 2] with { Lowest = figures[0].Value };
    }
}
