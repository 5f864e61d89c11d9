using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>Loads servers in turns, A B A B, so that a slow minute of the machine hits all of them.</summary>
internal sealed class CompareCommand(Values values, string workload) : IDisposable
{
    private readonly WorkloadPlan _plan = values.Plan(workload);
    private readonly LaunchedLoad[] _launched = [.. values.Kinds.Select(kind => new LaunchedLoad(kind, values))];

    private IReadOnlyList<ILoadTarget> Servers => values.Attached is { } attached ? new[] { attached } : _launched;

    private string Title => $"{workload} {_plan.Shape}, {_plan.Keys:N0} keys of {_plan.KeyBytes}/{_plan.ValueBytes} B"
        + (values.Client == ClientKind.Go ? ", as Go's client" : "")
        + (values.Members > 1 ? $", {values.Members} members, through {values.Through}".ToLowerInvariant() : "");

    /// <summary>Reports the medians of the rounds, and how each server relates to the first.</summary>
    public async Task CompareAsync()
    {
        List<Measurement>[] rounds = [.. Servers.Select(static _ => new List<Measurement>())];
        for (int round = 1; round <= values.Rounds; round++)
        {
            Screen.Progress($"{Title}, round {round} of {values.Rounds}");
            foreach ((ILoadTarget server, List<Measurement> own) in Servers.Zip(rounds))
            {
                own.Add(await MeasureAsync(server, values.Session));
            }
        }

        double?[] syncs = [.. _launched.Select(server => server.CountSyncs(_plan))];
        CompareResult[] results =
        [
            .. Servers.Select((server, index) =>
                CompareResult.Of(_plan, values.Rate, (Servers[0].Name, server.Name), (rounds[0], rounds[index])) with
                {
                    Members = Math.Max(values.Members, 1),
                    Through = values.Through,
                    Client = values.Client,
                    SyncsPerOperationA = syncs.FirstOrDefault(),
                    SyncsPerOperationB = syncs.ElementAtOrDefault(index),
                }),
        ];
        string title = Title + (values.Rate > 0 ? $", {values.Rate:N0}/s" : ", saturated");
        values.Results.Show(
            title, [$"median of {values.Rounds}", .. results.Select(static each => each.B)], RowsOf(results));
        values.Results.Costs.AddRange(results.Select(each => new CallCost(
            title, each.B, Comparison.Median(each.RoundsB.Select(static round => round.CpuMicrosPerOperation)))));
        foreach (CompareResult result in results.Skip(results.Length > 1 ? 1 : 0))
        {
            values.Results.Add(values.Members > 1 ? $"cluster-{workload}" : workload, result);
        }
    }

    /// <summary>Doubles the offered load until each server has fallen behind it twice in a row.</summary>
    public async Task TraceCurveAsync()
    {
        List<ILoadTarget> left = [.. Servers];
        double end = values.Rate > 0 ? values.Rate : double.MaxValue;
        for (double rate = Math.Min(left[0].LowestRate, end); left.Count > 0 && rate <= end; rate *= 2)
        {
            Screen.Progress($"{Title}, offering {rate:N0}/s");
            foreach (ILoadTarget server in left.ToArray())
            {
                SessionOptions paced = values.Session with { Rate = rate, IsPunctual = true };
                LoadPoint point = new(Title, server.Name, rate, await MeasureAsync(server, paced));
                if (!point.IsServed)
                {
                    // The machine may have stalled, which says nothing about the server's limit.
                    point = point with { Round = await MeasureAsync(server, paced) };
                }

                values.Results.Points.Add(point);
                if (!point.IsServed)
                {
                    left.Remove(server);
                }
            }
        }
    }

    public void Dispose() => Array.ForEach(_launched, static server => server.Dispose());

    private static IEnumerable<IReadOnlyList<string>> RowsOf(CompareResult[] results)
    {
        foreach (Comparison first in results[0].Comparisons)
        {
            IEnumerable<string> others = results.Skip(1)
                .Select(result => CellOf(result.Comparisons.FirstOrDefault(each => each.Figure == first.Figure)));
            yield return [first.Figure, Screen.Number(first.MedianA), .. others];
        }

        if (results[0].SyncsPerOperationB is not null)
        {
            IEnumerable<double> syncs = results.Select(static each => each.SyncsPerOperationB ?? double.NaN);
            yield return ["durable writes/op, by strace", .. syncs.Select(Screen.Number)];
        }
    }

    private static string CellOf(Comparison? item) => item is null ? "" : Screen.Number(item.MedianB) + item switch
    {
        { Verdict: Verdict.Better } => $" ({Screen.Number(item.Ratio)}x better)",
        { Verdict: Verdict.Worse } => $" ({Screen.Number(1 / item.Ratio)}x worse)",
        _ => "",
    };

    private async Task<Measurement> MeasureAsync(ILoadTarget server, SessionOptions options)
    {
        Measurement round = await server.MeasureAsync(_plan, options);
        Screen.Round(server.Name, round);
        values.Results.Warnings.UnionWith(round.FindWarnings().Select(text => $"In a round of {server.Name}, {text}."));
        return round;
    }
}
