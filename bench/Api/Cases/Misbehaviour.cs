using System.Net;
using System.Text;
using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>Something that a careless client repeats, ignoring refusals.</summary>
/// <param name="Workers">How many do it at a time.</param>
/// <param name="Step">Does it once; gets a number that no other call has.</param>
internal sealed record Misbehaviour(string Name, int Workers, Func<ApiConnection, long, CancellationToken, Task> Step)
{
    private const int Connections = 10;

    private static readonly ApiRequest Everything = new("GET", Pods.All);

    private static readonly byte[] LargeLease = Encoding.UTF8.GetBytes(
        $$$"""{"metadata":{"generateName":"large-"},"spec":{"holderIdentity":"{{{new string('x', 1 << 20)}}}"}}""");

    public static IReadOnlyList<Misbehaviour> All { get; } =
    [
        Repeating("20 lists of all", 20, static _ => Everything),
        Repeating("20 tables of all", 20, static _ =>
            Everything with { Accept = "application/json;as=Table;v=v1;g=meta.k8s.io" }),
        Repeating("100 pages of 500", 100, static _ => new("GET", $"{Pods.All}?limit=500")),
        Repeating("500 GETs", 500, static number => Pods.Get(number % CaseTable.UsualPods)),
        Repeating("200 patches", 200, Patch),
        Repeating("200 forbidden requests", 200, static _ => new("GET", "/api/v1/nodes")),
        Repeating("20 objects of 1 MB", 20, static _ =>
            new("POST", $"/apis/coordination.k8s.io/v1/namespaces/{Policy.LeaseNamespace}/leases?dryRun=All")
            {
                Body = LargeLease,
            }),
        Repeating("20 watches that begin with all", 20, static _ => new("GET", $"{Pods.All}?watch=1&timeoutSeconds=1")),
        new("2,000 watches of its own patches", 2001, WatchOrPatchAsync),
        new("500 lists that are not read", 500, static async (connection, _, stop) =>
        {
            using HttpResponseMessage unread = await connection.OpenAsync(Everything, stop);
            await Task.Delay(Timeout.Infinite, stop);
        }),
    ];

    public async Task RunAsync(ServerAccess access, CancellationToken stop)
    {
        ApiConnection[] connections = [.. Enumerable.Range(0, Connections).Select(_ => access.Connect())];
        await Task.WhenAll(Enumerable.Range(0, Workers).Select(
            worker => Task.Run(() => WorkAsync(connections[worker % Connections], worker, stop), default)));
        Array.ForEach(connections, static connection => connection.Dispose());
    }

    private static Misbehaviour Repeating(string name, int workers, Func<long, ApiRequest> request) =>
        new(name, workers, (connection, number, stop) => DrainAsync(connection, request(number), stop));

    private static ApiRequest Patch(long number) =>
        Pods.Patch(number % CaseTable.UsualPods, System.Diagnostics.Stopwatch.GetTimestamp());

    /// <summary>The first worker writes. A watch from "now" has no initial events.</summary>
    private static Task WatchOrPatchAsync(ApiConnection connection, long number, CancellationToken stop) => DrainAsync(
        connection,
        number % 2001 == 0
            ? Patch(number)
            : new("GET", $"{Pods.All}?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan"),
        stop);

    private static async Task DrainAsync(ApiConnection connection, ApiRequest request, CancellationToken stop)
    {
        using HttpResponseMessage response = await connection.OpenAsync(request, stop);
        await response.Content.CopyToAsync(Stream.Null, stop);
    }

    private static bool IsRefusal(Exception exception) =>
        exception is HttpRequestException { StatusCode: HttpStatusCode.TooManyRequests or HttpStatusCode.Forbidden };

    private async Task WorkAsync(ApiConnection connection, int worker, CancellationToken stop)
    {
        for (long number = worker; !stop.IsCancellationRequested; number += Workers)
        {
            try
            {
                await Step(connection, number, stop);
            }
            catch (Exception exception) when (stop.IsCancellationRequested || IsRefusal(exception))
            {
                // It tries again at once.
            }
        }
    }
}
