using System.Globalization;
using System.Text.Json;
using Keelson.Bench.Embedded.Cases;
using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>Compares the stores as databases of documents, each size in a process of its own.</summary>
internal static class OrderComparison
{
    /// <summary>The first argument of such a process; the store, the number of orders and the folder follow.</summary>
    public const string Command = "measure-orders";

    public static IReadOnlyDictionary<string, Func<string, IOrderStore>> Stores { get; } =
        new Dictionary<string, Func<string, IOrderStore>>
        {
            ["Keelson"] = static folder => new KeelsonOrders(folder, isTuned: false),
            ["SQLite"] = static folder => new SqliteOrders(folder, isTuned: false),
            ["LiteDB"] = static folder => new LiteOrders(folder),
            ["Keelson-tuned"] = static folder => new KeelsonOrders(folder, isTuned: true),
            ["SQLite-tuned"] = static folder => new SqliteOrders(folder, isTuned: true),
        };

    /// <summary>The smaller size shows whether a query's cost follows its result, or the data.</summary>
    public static void Run(string[] stores, int orders, int rounds, string root, string results)
    {
        int[] counts = [orders / 10, orders];
        List<OrderResult> all = [];
        for (int round = 1; round <= rounds; round++)
        {
            foreach ((int count, string store) in counts.SelectMany(_ => stores, ValueTuple.Create))
            {
                Screen.Progress($"round {round}: {count:N0} orders in {store}");
                all.Add(new OrderResult(store, count, Measure(store, count, root)));
            }
        }

        foreach (IGrouping<int, OrderResult> size in all.GroupBy(static result => result.Orders))
        {
            string MedianOf(string row, string store) => Screen.Number(size.Where(each => each.Store == store)
                .Select(each => each.Figures[row]).Order().ElementAt(rounds / 2));

            IReadOnlyList<string> CellsOf(string row) => [row, .. stores.Select(store => MedianOf(row, store))];

            Screen.Show(
                $"{size.Key:N0} documents with two indexes, medians of {rounds} rounds",
                ["", .. stores],
                size.First().Figures.Keys.Select(CellsOf));
        }

        ResultFile.Append(results, "documents", all);
    }

    /// <summary>In the new process: measures, and writes the figures to the standard output.</summary>
    public static async Task<int> MeasureAsync(string store, string orders, string folder)
    {
        var load = new OrderLoad(() => Stores[store](folder), int.Parse(orders, CultureInfo.InvariantCulture));
        await Console.Out.WriteAsync(JsonSerializer.Serialize(await load.MeasureAsync(folder)));
        return 0;
    }

    private static Dictionary<string, double> Measure(string store, int count, string root)
    {
        string folder = Directory.CreateDirectory(Path.Combine(root, Guid.NewGuid().ToString("N"))).FullName;
        try
        {
            return CaseProcess.Run<string>(Command, store, $"{count}", folder);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private sealed record OrderResult(string Store, int Orders, Dictionary<string, double> Figures);
}
