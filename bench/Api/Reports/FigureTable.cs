using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Api.Reports;

/// <summary>Formats all figures of a run as a readable table.</summary>
internal static class FigureTable
{
    private static readonly string[] Columns =
        ["case", "figure", "goal", "measured", "", "control", "lowest", "p50 ms", "p99 ms"];

    public static void Show(string title, IReadOnlyList<Figure> figures)
    {
        Screen.Show(title, Columns, figures.Select(Row));
        int goals = figures.Count(figure => figure.IsMet is not null);
        Console.WriteLine($"{figures.Count(figure => figure.IsMet == true)} of {goals} goals met");
    }

    private static IReadOnlyList<string> Row(Figure figure) =>
    [
        figure.Case,
        figure.Name,
        figure.Goal is { } goal ? $"{Screen.Number(goal)} {figure.Unit}" : "",
        $"{Screen.Number(figure.Value)} {figure.Unit}",
        figure.IsMet switch { true => "met", false => "MISSED", null => "" },
        Text(figure.Control),
        Text(figure.Lowest),
        Text(figure.P50Milliseconds),
        Text(figure.P99Milliseconds),
    ];

    private static string Text(double? number) => number is { } value ? Screen.Number(value) : "";
}
