using dotnet_etcd;
using Grpc.Core;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Remote;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>The CPU that a program spends on calls to one server, with each client in turn and its defaults.</summary>
internal static class RemoteClients
{
    private static readonly string Value = new('v', 200);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>The runtime compiles code anew after some seconds of use.</summary>
    private const int WarmUpRounds = 3;

    public static async Task CompareAsync(string server, int rounds, string root, string results)
    {
        using var process = ServerProcess.StartFresh(ServerKind.Parse(server), root);
        string address = $"http://{process.Client}";
        await using var ours = new RemoteStore(new RemoteStoreOptions { Endpoints = [new(address)] });
        using var theirs = new EtcdClient(
            address, configureChannelOptions: static options => options.Credentials = ChannelCredentials.Insecure);
        List<Row> rows = [];
        foreach (int tasks in (int[])[64, 1])
        {
            rows.Add(await CompareAsync(
                "put", tasks, rounds,
                async key => (await ours.PutAsync(key, Value)).Revision.Value > 1,
                async key => (await theirs.PutAsync(key, Value)).Header.Revision > 1));
            rows.Add(await CompareAsync(
                "get", tasks, rounds,
                async key => (await ours.GetAsync(key))?.Value.Length == Value.Length,
                async key => (await theirs.GetAsync(key)).Kvs[0].Value.Length == Value.Length));
        }

        ResultFile.Append(results, "remote", rows);
    }

    private static async Task<Row> CompareAsync(
        string name, int tasks, int rounds, Func<string, Task<bool>> ours, Func<string, Task<bool>> theirs)
    {
        List<(double Ours, double Theirs)> costs = [];
        for (int round = 0; round < WarmUpRounds + rounds; round++)
        {
            costs.Add((await MeasureAsync(tasks, ours), await MeasureAsync(tasks, theirs)));
        }

        var row = new Row(name, tasks, Median(static cost => cost.Ours), Median(static cost => cost.Theirs));
        Console.WriteLine(
            $"{name}, {tasks,2} at a time: Keelson.Remote {row.KeelsonMicroseconds:F1} µs of CPU, dotnet-etcd "
            + $"{row.DotnetEtcdMicroseconds:F1} µs");
        return row;

        double Median(Func<(double Ours, double Theirs), double> side) =>
            costs.Skip(WarmUpRounds).Select(side).Order().ElementAt(rounds / 2);
    }

    /// <param name="call">Returns whether its result was right.</param>
    private static async Task<double> MeasureAsync(int tasks, Func<string, Task<bool>> call)
    {
        long calls = 0;
        using var turn = new CancellationTokenSource(Turn);
        Cost cost = await Cost.OfAsync(() => Task.WhenAll(Enumerable.Range(0, tasks).Select(async task =>
        {
            for (string key = $"key/{task}"; !turn.IsCancellationRequested; Interlocked.Increment(ref calls))
            {
                if (!await call(key))
                {
                    throw new InvalidOperationException($"the call for {key} has a wrong result");
                }
            }
        })));
        return cost.CpuMicroseconds / calls;
    }

    private sealed record Row(string Call, int Tasks, double KeelsonMicroseconds, double DotnetEtcdMicroseconds);
}
