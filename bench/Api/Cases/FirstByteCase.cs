using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Api.Cases;

/// <summary>Time to the first byte of a list that is too long to be kept in memory.</summary>
internal sealed class FirstByteCase : IApiCase
{
    private const int Lists = 20;
    private const double GoalMilliseconds = 50;

    public string Name => "first-byte";

    public bool IsLong => true;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.ManyPods);
        RequestLoad load = new(server.Connections) { InFlight = 1 };
        await load.RunAsync(0, 1, BeginAsync);
        Histogram latencies = await load.RunAsync(0, Lists, BeginAsync);
        double median = latencies.Percentile(50) / 1e6;
        Figure figure = new(Name, "first byte of a LIST of 150,000", median, "ms") { Goal = GoalMilliseconds };
        return [figure.With(latencies)];
    }

    /// <summary>Abandons the response after its first byte.</summary>
    private static async Task BeginAsync(ApiConnection connection, long index)
    {
        using HttpResponseMessage response = await connection.OpenAsync(new ApiRequest("GET", Pods.All));
        await using Stream content = await response.Content.ReadAsStreamAsync();
        await content.ReadExactlyAsync(new byte[1]);
    }
}
