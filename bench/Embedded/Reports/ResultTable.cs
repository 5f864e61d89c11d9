using Keelson.Bench.Embedded.Stores;
using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Embedded.Reports;

/// <summary>The median of all rounds for each figure and store.</summary>
internal static class ResultTable
{
    private const string Own = "Keelson";
    private const double PortableCostMax = 2;

    public static void Show(IReadOnlyList<Result> results, int rounds)
    {
        string[] stores =
            [.. StoreKind.All.Select(static kind => kind.Name)
                .Intersect(results.Select(static result => result.Store))];
        Screen.Show(
            $"stores inside a program, 30,000 keys of 200 bytes, medians of {rounds} rounds",
            ["", .. stores, "goal", ""],
            FigureRow.All.Select(row => Row(row, stores, results)).Where(static cells => cells.Count > 0));
        if (stores.Contains(Own) && stores.Contains(StoreKind.Portable))
        {
            Screen.Show(
                "the cost of the portable path, as a multiple of Linux's",
                ["", "ratio", "goal", ""],
                FigureRow.All.Select(row => PortableRow(row, results)).Where(static cells => cells.Count > 0));
        }
    }

    private static Dictionary<string, double> MediansOf(FigureRow row, IReadOnlyList<Result> results) => results
        .Where(result => result.Figure == row.Figure)
        .ToDictionary(static result => result.Store, static result => result.Median);

    private static IReadOnlyList<string> PortableRow(FigureRow row, IReadOnlyList<Result> results)
    {
        Dictionary<string, double> values = MediansOf(row, results);
        (double own, double portable) = (values.GetValueOrDefault(Own), values.GetValueOrDefault(StoreKind.Portable));
        if (own == 0 || portable == 0)
        {
            return [];
        }

        double ratio = row.IsRate ? own / portable : portable / own;
        return [row.Name, $"{ratio:F2}", $"≤ {PortableCostMax}", ratio <= PortableCostMax ? "met" : "MISSED"];
    }

    private static IReadOnlyList<string> Row(FigureRow row, string[] stores, IReadOnlyList<Result> results)
    {
        Dictionary<string, double> values = MediansOf(row, results);
        return values.Count == 0
            ? []
            :
            [
                row.Name,
                .. stores.Select(store => values.TryGetValue(store, out double value) ? Screen.Number(value) : "–"),
                row.Goal?.Text ?? "",
                row.Goal is { } goal && values.ContainsKey(Own) ? goal.IsMet(values) ? "met" : "MISSED" : "",
            ];
    }
}
