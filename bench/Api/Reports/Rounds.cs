using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Reports;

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
        figures.ConvertAll(figure =>
            figure with { Goal = Match(goals, figure)?.Value, GoalControl = Match(goals, figure)?.Control });

    public static List<Figure> WithControls(List<Figure> figures, List<Figure> controls) =>
        figures.ConvertAll(figure => figure with { Control = Match(controls, figure)?.Value });

    /// <summary>Returns a warning for each figure that its control does not confirm.</summary>
    public static IEnumerable<string> FindDoubts(string server, List<Figure> figures) =>
        from figure in figures
        let control = figure.Control ?? figure.Value
        where !Control.Confirms(figure.Value, control)
        select $"{server}, {figure.Name}: {Screen.Number(figure.Value)} {figure.Unit}, but {Screen.Number(control)} "
            + "in the control: it depends on a restart after the loading.";

    private static Figure? Match(List<Figure> others, Figure figure) =>
        others.Find(other => other.Case == figure.Case && other.Name == figure.Name);

    private static Figure Median(List<Figure> figures)
    {
        figures.Sort(static (left, right) => left.Value.CompareTo(right.Value));
        return figures[figures.Count / 2] with { Lowest = figures[0].Value };
    }
}
