using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;
using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Runs each case with all stores in turns, several times.</summary>
internal static class Rounds
{
    /// <param name="root">Where data directories are made; those of a round are removed with it.</param>
    public static List<Result> Run(
        IReadOnlyList<string> names, IReadOnlyList<StoreKind> stores, int rounds, string root)
    {
        Dictionary<(string, Figure), List<double>> values = [];
        for (int round = 1; round <= rounds; round++)
        {
            string folder = Path.Combine(root, Guid.NewGuid().ToString("N"));
            try
            {
                foreach (string name in names)
                {
                    Screen.Progress($"round {round}: {name}");
                    RunAll(name, stores, folder, values);
                }
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }

        return [.. values.Select(static pair => new Result(pair.Key.Item1, pair.Key.Item2, pair.Value))];
    }

    private static void RunAll(
        string name,
        IReadOnlyList<StoreKind> stores,
        string folder,
        Dictionary<(string, Figure), List<double>> values)
    {
        foreach (StoreKind store in stores)
        {
            string own = Path.Combine(folder, store.Name, CaseTable.All[name].Folder);
            Directory.CreateDirectory(Path.GetDirectoryName(own)!);
            foreach ((Figure figure, double value) in CaseProcess.Run(name, store, own))
            {
                if (!values.TryGetValue((store.Name, figure), out List<double>? all))
                {
                    values[(store.Name, figure)] = all = [];
                }

                all.Add(value);
            }
        }
    }
}
