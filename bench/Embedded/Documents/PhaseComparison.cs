using System.Globalization;
using System.Text.Json;
using Keelson.Bench.Embedded.Cases;
using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>Compares Keelson with SQLite in each of the <see cref="OrderPhases"/>, by CPU time and by bytes.</summary>
internal static class PhaseComparison
{
    /// <summary>The first argument of a process; the phase, the store, the count and the folder follow.</summary>
    public const string Command = "measure-phase";

    private static readonly string[] Stores = ["Keelson", "SQLite"];

    public static void Run(int orders, int rounds, string root, string results)
    {
        List<PhaseFigure> all = [];
        for (int round = 1; round <= rounds; round++)
        {
            foreach (string store in Stores)
            {
                Screen.Progress($"round {round}: {orders:N0} orders in {store}");
                all.AddRange(Measure(store, orders, Path.Combine(root, Guid.NewGuid().ToString("N"))));
            }
        }

        IReadOnlyList<string> CellsOf(IGrouping<(string Phase, string Name), PhaseFigure> row)
        {
            double[] medians = Array.ConvertAll(Stores, store => row.Where(each => each.Store == store)
                .Select(static each => each.Value).Order().ElementAt(rounds / 2));
            return [row.Key.Phase, row.Key.Name, .. medians.Append(medians[0] / medians[1]).Select(Screen.Number)];
        }

        Screen.Show(
            $"{orders:N0} documents with two indexes, each phase in a new process, medians of {rounds} rounds",
            ["phase", "", .. Stores, "ratio"],
            all.GroupBy(static each => (each.Phase, each.Name)).Select(CellsOf));
        ResultFile.Append(results, "phases", new { Orders = orders, Figures = all });
    }

    /// <summary>In the new process: measures, and writes the figures to the standard output.</summary>
    public static async Task<int> MeasureAsync(string phase, string store, string orders, string folder)
    {
        var phases = new OrderPhases(
            () => (IChangingOrderStore)OrderComparison.Stores[store](folder),
            int.Parse(orders, CultureInfo.InvariantCulture),
            folder);
        await Console.Out.WriteAsync(JsonSerializer.Serialize(await phases.MeasureAsync(phase)));
        return 0;
    }

    private static List<PhaseFigure> Measure(string store, int orders, string folder)
    {
        List<PhaseFigure> figures = [];
        Directory.CreateDirectory(folder);
        try
        {
            foreach (string phase in OrderPhases.Names)
            {
                if (OrderPhases.BeginsEmpty(phase))
                {
                    Directory.Delete(folder, recursive: true);
                    Directory.CreateDirectory(folder);
                }

                figures.AddRange(CaseProcess.Run<string>(Command, phase, store, $"{orders}", folder)
                    .Select(each => new PhaseFigure(store, phase, each.Key, each.Value)));
            }

            return figures;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private sealed record PhaseFigure(string Store, string Phase, string Name, double Value);
}
