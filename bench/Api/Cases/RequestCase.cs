using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>One kind of request to a server with <see cref="CaseTable.UsualPods"/> pods.</summary>
/// <param name="name">For the command line.</param>
/// <param name="figure">The name of the measured figure.</param>
/// <param name="goal">Microseconds of CPU per request.</param>
internal sealed class RequestCase(string name, string figure, double goal) : IApiCase
{
    private const int RequestsMin = 20;

    private const double MicrosecondsPerMillisecond = 1000;

    public string Name => name;

    /// <summary>Builds the request from a pod's number and a unique number.</summary>
    public required Func<long, long, ApiRequest> Request { get; init; }

    /// <summary>Lower for large responses, so that queueing is not measured.</summary>
    public int InFlight { get; init; } = 2;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.UsualPods);
        long requests = Math.Max(RequestsMin, (long)(stage.CpuSeconds * 1e6 / goal));
        RequestLoad load = new(server.Connections) { InFlight = InFlight };
        long first = -requests;
        LoadCost spent = await server.MeasureWarmAsync(() => load.RunAsync(first += requests, requests, SendAsync));
        bool isLarge = goal >= MicrosecondsPerMillisecond;
        double divisor = isLarge ? MicrosecondsPerMillisecond : 1;
        Figure measured = new(name, figure, spent.MicrosecondsEach / divisor, isLarge ? "ms" : "us")
        {
            Goal = goal / divisor,
        };
        return [measured.With(spent.Latencies)];
    }

    private Task SendAsync(ApiConnection connection, long index) =>
        connection.SendAsync(Request(index % CaseTable.UsualPods, index));
}
