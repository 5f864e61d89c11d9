using System.Runtime.InteropServices;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.ScaleOut;

if (args is not [var keelson, var redis, _, _, var results]
    || !int.TryParse(args[2], out int rounds) || !int.TryParse(args[3], out int seconds)
    || Math.Min(rounds, seconds) < 1)
{
    Console.Error.WriteLine("expected the paths of keelson and redis-server, ROUNDS, SECONDS and a folder for results");
    return 2;
}

// An orderly exit stops the servers and removes their data.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
Screen.Adapt();
(string Name, Func<Task<Deployment>> StartAsync)[] deployments =
[
    ("replicas", Deployment.OnReplicasAsync),
    ("server", () => Deployment.OnServerAsync(keelson)),
    ("redis", () => Deployment.OnRedisAsync(redis)),
];
List<Turn> turns = [];

// Round 0 is only for the runtime's compiler.
for (int round = 0; round <= rounds; round++)
{
    foreach ((string name, Func<Task<Deployment>> start) in deployments)
    {
        await using Deployment deployment = await start();
        foreach (ScaleOutLoad load in ScaleOutLoad.Of(deployment))
        {
            Turn turn = await load.MeasureAsync(name, TimeSpan.FromSeconds(seconds));
            if (round > 0)
            {
                turns.Add(turn);
            }
        }
    }
}

Turn[] medians =
[
    .. turns.GroupBy(static turn => (turn.Load, turn.Deployment)).Select(static same => same.First() with
    {
        PerSecond = Median(same.Select(static turn => turn.PerSecond)),
        CpuMicroseconds = Median(same.Select(static turn => turn.CpuMicroseconds)),
    }),
];
ResultFile.Append(results, "scale-out", turns);
Screen.Show(
    "Calls per second, and CPU per call",
    ["load", .. deployments.Select(static each => each.Name)],
    [
        .. medians.GroupBy(static turn => turn.Load).Select(static row => (string[])
            [row.Key, .. row.Select(static turn => $"{turn.PerSecond:N0}; {turn.CpuMicroseconds:N2} µs")]),
    ]);
return 0;

static double Median(IEnumerable<double> values)
{
    double[] sorted = [.. values.Order()];
    return sorted[sorted.Length / 2];
}
