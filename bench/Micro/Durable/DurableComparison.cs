using Keelson.Bench.Micro.Reports;

namespace Keelson.Bench.Micro.Durable;

/// <summary>
/// Our log beside FASTER's: the same batches, each durable before the next, on one file system, in turns, so that a
/// slow minute of the machine hits all sides.
/// </summary>
internal static class DurableComparison
{
    public const string Name = "Durable";

    private const int Rounds = 7;
    private const int RoundBatches = 200;
    private const int WarmUpBatches = 100;

    /// <summary>They fill three of our largest segments.</summary>
    private const int ControlWarmUpBatches = 10_000;

    public static async Task<IReadOnlyList<MicroResult>> RunAsync()
    {
        using var ours = new DurableFolder("keelson");
        using var theirs = new DurableFolder("faster");
        using var theirsFast = new DurableFolder("faster-fast");
        using KeelsonLog log = KeelsonLog.Open(ours.Disk);
        using var faster = new FasterBatches(theirs.Path, isFast: false);
        using var fasterFast = new FasterBatches(theirsFast.Path, isFast: true);
        Side[] sides =
        [
            new("Durable.Keelson", () => { log.Commit(); return Task.CompletedTask; }),
            new("Durable.Faster", faster.CommitAsync),
            new("Durable.FasterFastCommit", fasterFast.CommitAsync),
        ];
        MicroResult[] fresh = await MeasureAsync(sides, WarmUpBatches, "");

        // The control shows what a figure owes to a new log: cold code, and files that still grow.
        log.Recycles = true;
        return [.. fresh, .. await MeasureAsync(sides, ControlWarmUpBatches, ".Control")];
    }

    private static async Task<MicroResult[]> MeasureAsync(Side[] sides, int warmUpBatches, string suffix)
    {
        foreach (Side side in sides)
        {
            await DurableRound.MeasureAsync(warmUpBatches, side.Commit);
        }

        Dictionary<Side, List<DurableRound>> rounds = sides.ToDictionary(side => side, _ => new List<DurableRound>());
        for (int round = 0; round < Rounds; round++)
        {
            foreach (Side side in sides)
            {
                rounds[side].Add(await DurableRound.MeasureAsync(RoundBatches, side.Commit));
            }
        }

        return [.. sides.Select(side => Summarise(side.Name + suffix, rounds[side]))];
    }

    private static MicroResult Summarise(string name, List<DurableRound> rounds) => new()
    {
        Name = name,
        MeanNanoseconds = Median(rounds.Select(round => round.WallNanoseconds)),
        SpreadNanoseconds =
            (rounds.Max(round => round.WallNanoseconds) - rounds.Min(round => round.WallNanoseconds)) / 2,
        CpuNanoseconds = Median(rounds.Select(round => round.CpuNanoseconds)),
        WrittenBytes = Median(rounds.Select(round => round.WrittenBytes)),
    };

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);

    private sealed record Side(string Name, Func<Task> Commit);
}
