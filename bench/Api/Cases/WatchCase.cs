using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>A thousand watches that receive every change of every pod.</summary>
/// <param name="name">For the command line.</param>
/// <param name="connections">Over which the watches are spread.</param>
/// <param name="rate">
/// Changes per second. 100 produce 300 MB/s; clients that cannot keep up receive events in batches, which cost less. A
/// small machine keeps up with 10.
/// </param>
internal sealed class WatchCase(string name, int connections, double rate) : IApiCase
{
    private const int Watches = 1000;
    private const int ConnectingAtATime = 20;

    private const int WarmUpEvents = 20;

    /// <summary>Changes are sent at a fixed rate, even if earlier ones are not yet answered.</summary>
    private const int WritersMax = 50;

    /// <summary>A lower bound of the cost, to determine how many to measure.</summary>
    private const double EventMicroseconds = 10;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    public string Name => name;

    /// <summary>Microseconds of CPU for each event and watch; null where the figure only explains another.</summary>
    public double? Goal { get; init; }

    public bool IsProtobuf { get; init; }

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.UsualPods);
        int events = Math.Max(WarmUpEvents, (int)(stage.CpuSeconds * 1e6 / EventMicroseconds / Watches));
        EventCounter counter = new(WarmUpEvents + events, IsProtobuf);
        ApiConnection[] watching = [.. Enumerable.Range(0, connections).Select(_ => server.Access.Connect())];
        using CancellationTokenSource ending = new();
        Task[] following = await WatchAsync(server, watching, counter, ending.Token);
        await ChangeAsync(server, counter, 0, WarmUpEvents);
        await server.SettleAsync();
        counter.ForgetLatencies();
        LoadCost spent = await server.MeasureAsync(async () =>
        {
            await ChangeAsync(server, counter, WarmUpEvents, events);
            return counter.Latencies;
        });
        await ending.CancelAsync();
        await Task.WhenAll(following);
        Array.ForEach(watching, connection => connection.Dispose());
        double each = spent.CpuSeconds * 1e6 / events / Watches;
        string described = $"event to each of {Watches:N0} watches, {connections:N0} connections, {rate:N0} a second";
        Figure figure = new(name, IsProtobuf ? $"{described}, protobuf" : described, each, "us") { Goal = Goal };
        return [figure.With(spent.Latencies)];
    }

    /// <summary>Opens all watches at the current resource version.</summary>
    private async Task<Task[]> WatchAsync(
        PodServer server, ApiConnection[] connections, EventCounter counter, CancellationToken cancellation)
    {
        byte[] list = await server.Connections[0].ReadAsync(new ApiRequest("GET", $"{Pods.All}?limit=1"));
        ApiRequest request = new("GET", $"{Pods.All}?watch=true&resourceVersion={ObjectVersion.OfList(list)}");
        if (IsProtobuf)
        {
            request = request with { Accept = CaseTable.Protobuf };
        }

        Task[] following = new Task[Watches];
        RequestLoad opening = new(connections) { InFlight = Math.Min(ConnectingAtATime, connections.Length) };
        await opening.RunAsync(0, Watches, async (_, index) =>
        {
            ApiConnection connection = connections[index % connections.Length];
            HttpResponseMessage response = await connection.OpenAsync(request, cancellation);
            following[index] = FollowAsync(response, counter, cancellation);
        });
        return following;
    }

    private static async Task FollowAsync(
        HttpResponseMessage response, EventCounter counter, CancellationToken cancellation)
    {
        using (response)
        {
            try
            {
                await counter.FollowAsync(await response.Content.ReadAsStreamAsync(cancellation), cancellation);
            }
            catch (OperationCanceledException)
            {
                // The measurement is complete.
            }
        }
    }

    /// <summary>Changes pods, and waits until all watches have received the events.</summary>
    private async Task ChangeAsync(PodServer server, EventCounter counter, long first, int events)
    {
        RequestLoad load = new(server.Connections) { InFlight = WritersMax, Rate = rate };
        await load.RunAsync(first, events, (connection, index) =>
        {
            counter.Send();
            // Values that no other case has used.
            return connection.SendAsync(Pods.Patch(index, Random.Shared.NextInt64()));
        });
        using CancellationTokenSource timeout = new(ResponseTimeout);
        while (counter.Seen < (first + events) * Watches)
        {
            await Task.Delay(PollInterval, timeout.Token);
        }
    }
}
