using System.Globalization;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Processes;

namespace Keelson.Bench.Api.Cases;

/// <summary>One user misbehaves, and another reads a pod a hundred times a second.</summary>
internal sealed class TenantCase : IApiCase
{
    private const int Reads = 500;
    private const double GoalFactor = 2;

    /// <summary>Time for a load to ramp up, or to die down.</summary>
    private static readonly TimeSpan RampTime = TimeSpan.FromSeconds(1);

    public string Name => "tenants";

    public bool IsLong => true;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.UsualPods);
        await ReadAsNeighbourAsync(server);
        Figure alone = Describe("a GET alone, 99 %", await ReadAsNeighbourAsync(server));
        List<Figure> figures = [alone];
        foreach (Misbehaviour way in Misbehaviour.All)
        {
            Screen.Progress($"{Name}: {way.Name}");
            using var stop = new CancellationTokenSource();
            Task load = way.RunAsync(server.Access, stop.Token);
            await Task.Delay(RampTime);
            figures.Add(Describe($"beside {way.Name}", await ReadAsNeighbourAsync(server)) with
            {
                Goal = GoalFactor * alone.Value,
            });
            await stop.CancelAsync();
            await load;
            await Task.Delay(RampTime);
        }

        // This case changed the pods and leases, so other cases cannot reuse the server.
        stage.Dispose();
        return figures;
    }

    /// <summary>
    /// Reads in a separate process, so that the load's threads and garbage collections do not delay it.
    /// </summary>
    /// <exception cref="HttpRequestException">A request was not served.</exception>
    private static async Task<Histogram> ReadAsNeighbourAsync(PodServer server)
    {
        string[] arguments =
        [
            "--silent", "--insecure", "--rate", "100/s", "--header", $"Authorization: Bearer {ApiServerPlan.Neighbour}",
            "--write-out", "%{stderr}%{http_code} %{time_total}\n",
            $"{new Uri(server.Access.Address, Pods.Get(0).Path)}?n=[0-{Reads}]",
        ];
        ProcessResult curl = await Subprocess.RunAsync("curl", arguments);
        Histogram latencies = new();
        // The first request makes the connection.
        foreach (string line in curl.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1))
        {
            latencies.Record(line.Split(' ') is ["200", var seconds]
                ? (long)(double.Parse(seconds, CultureInfo.InvariantCulture) * 1e9)
                : throw new HttpRequestException($"the neighbour was not served: {line}"));
        }

        return latencies;
    }

    private Figure Describe(string name, Histogram latencies) =>
        new Figure(Name, name, latencies.Percentile(99) / 1e6, "ms").With(latencies);
}
