using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Everyday;

/// <summary>One cluster goes through rising loads, so its memory includes what the lower ones left.</summary>
/// <param name="root">The folder for the servers' data.</param>
/// <param name="length">Of each load.</param>
internal sealed class EverydayRound(string root, TimeSpan length)
{
    public const string Floor = "bare loop";

    private static readonly Shape Lone = new(1, 1);
    private static readonly Shape Many = new(4, 16);

    /// <summary>A rate of 0 saturates.</summary>
    private static readonly (string Name, double Rate, Shape Shape)[] Loads =
    [
        ("100 lone puts/s", 100, Lone), ("1,000 lone puts/s", 1000, Lone), ("1,000 puts/s", 1000, Many),
        ("saturation", 0, Many),
    ];

    public IEnumerable<Figures> Measure(ServerKind kind)
    {
        yield return MeasureIdle(kind, members: 1) with { Load = "an empty member", Server = kind.Name };
        yield return MeasureIdle(kind, members: 3) with { Load = "three empty members", Server = kind.Name };

        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, root, members: 3);
        Session.Prepare(cluster.Target(Route.Leader), new WorkloadPlan { Name = "put", Shape = Many });
        foreach ((string name, double rate, Shape shape) in Loads)
        {
            var options = new SessionOptions
            {
                Shape = shape,
                Rate = rate,
                Seconds = length.TotalSeconds,
                WarmUpSeconds = 1,
                IsPunctual = true,
                CountsSystemCalls = shape == Lone,
            };
            IWorkload puts = new WorkloadPlan { Name = "put", Shape = shape }.Make();
            Measurement round = Session.Measure(cluster.Target(Route.Leader), puts, options);
            Screen.Round(kind.Name, round);
            yield return Figures.Of(round) with { Load = name, Server = kind.Name };
        }
    }

    public async IAsyncEnumerable<Figures> MeasureFloorAsync()
    {
        foreach ((string name, double rate, _) in Loads.Where(static load => load.Shape == Lone))
        {
            yield return await BareCluster.MeasureAsync(root, rate, length) with { Load = name, Server = Floor };
        }
    }

    private Figures MeasureIdle(ServerKind kind, int members)
    {
        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, root, members);
        Thread.Sleep(length / 2);
        return new Figures { Megabytes = cluster.Members.Sum(static member => member.Sample().AnonymousBytes) / 1e6 };
    }
}
