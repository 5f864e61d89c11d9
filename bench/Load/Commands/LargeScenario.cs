using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Processes;

namespace Keelson.Bench.Load.Commands;

/// <summary>How costs grow with the number of random keys, in members that have 1 GiB of memory each.</summary>
internal static class LargeScenario
{
    private const long MemoryBytes = 1L << 30;
    private const int DefaultKeys = 10_000_000;
    private static readonly int[] SizesOnTheWay = [1_000_000, 10_000_000];

    public static void Run(Values values)
    {
        using (var limit = MemoryLimit.Create(MemoryBytes))
        {
            if (!limit.IsEnforced)
            {
                values.Results.Warnings.Add("the servers' memory is not limited, which needs a cgroup: run as root");
            }
        }

        int keys = values.Keys > 0 ? values.Keys : DefaultKeys;
        List<SizeFigure> figures = values.Results.Sizes;
        foreach (ServerKind kind in values.Kinds)
        {
            Grow(values, kind, [.. SizesOnTheWay.Where(size => size < keys), keys]);
        }

        var columns = figures.ToLookup(static figure => $"{figure.Server}, {figure.Keys:N0}");
        values.Results.Show(
            $"random keys of {values.KeyBytes}/{values.ValueBytes} B, {Math.Max(values.Members, 1)} x 1 GiB of memory",
            ["", .. columns.Select(static column => column.Key)],
            figures.Select(static figure => figure.Name).Distinct().Select(Row));
        values.Results.Add("large", figures);

        IReadOnlyList<string> Row(string name) =>
        [
            name,
            .. from column in columns
               let figure = column.FirstOrDefault(figure => figure.Name == name)
               select figure is null ? "" : Screen.Number(figure.Value),
        ];
    }

    private static void Grow(Values values, ServerKind kind, int[] sizes)
    {
        using var cluster = ClusterProcess.StartFresh(
            kind with { MemoryBytes = MemoryBytes }, values.DataRoot, Math.Max(values.Members, 1));
        var store = new GrowingStore(cluster, values);
        try
        {
            Array.ForEach(sizes, store.MeasureAt);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            // How far a server gets is a result.
            string reason = cluster.Members.Any(static member => member.RanOutOfMemory)
                ? "it ran out of memory"
                : failure.Message;
            string warning = $"{kind.Name} got to {store.Count:N0} keys: {reason}";
            Screen.Progress(warning);
            values.Results.Warnings.Add(warning);
        }
    }
}
