using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>Start-up time and idle costs of a server with existing data.</summary>
internal sealed class RestartCase : IApiCase
{
    private const int Starts = 3;
    private const double SecondsGoal = 1.5;
    private const double IdleGoal = 200;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    public string Name => "restart";

    public bool HasControl => false;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        using ServerProcess server = PodServer.StartEmpty(stage.Program, stage.Root);
        List<double> seconds = [];
        List<double> cpuSeconds = [];
        while (seconds.Count < Starts)
        {
            server.Stop();
            seconds.Add(server.Start().TotalSeconds);
            cpuSeconds.Add(server.Sample().CpuSeconds);
        }

        await Task.Delay(IdleTime);
        return
        [
            new Figure(Name, "later start to ready", Comparison.Median(seconds), "s") { Goal = SecondsGoal },
            new Figure(Name, "CPU until then", Comparison.Median(cpuSeconds), "s"),
            new Figure(Name, "RSS when idle", server.Sample().ResidentBytes / 1e6, "MB") { Goal = IdleGoal },
        ];
    }
}
