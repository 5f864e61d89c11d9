using Keelson.Bench.Growth;
using Keelson.Testing;

if (args is not [var keelson, var kind, _, _] || kind is not ("embedded" or "replica" or "server" or "kubernetes")
    || !int.TryParse(args[2], out int small) || !int.TryParse(args[3], out int large)
    || small < Meter.Calls || large < small)
{
    await Console.Error.WriteLineAsync(
        "expected the path of keelson; embedded, replica, server or kubernetes; and two rising sizes of at least "
        + $"{Meter.Calls}");
    return 2;
}

// The first run is only for the runtime's compiler.
await MeasureAsync(Meter.Calls);
Dictionary<string, double> few = await MeasureAsync(small);
Dictionary<string, double> many = await MeasureAsync(large);
Console.WriteLine($"\n{$"{kind}: µs of CPU",-56} {small,10:N0} {large,10:N0}     ratio");
foreach ((string name, double cost) in many)
{
    Console.WriteLine($"{name,-56} {few[name],10:N1} {cost,10:N1} {cost / few[name],9:N1}");
}

return 0;

Task<Dictionary<string, double>> MeasureAsync(int size) =>
    kind == "kubernetes" ? MeasureClusterAsync(size) : MeasureStoreAsync(size);

static async Task<Dictionary<string, double>> MeasureClusterAsync(int size)
{
    Dictionary<string, double> costs = [];
    var meter = new Meter(size, static () => Environment.CpuUsage.TotalTime, costs);
    Func<TestCluster, Meter, Task>[] groups = [ClientSteps.RunAsync, OperatorSteps.RunAsync, TestingSteps.RunAsync];
    foreach (Func<TestCluster, Meter, Task> group in groups)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            new() { NodeCount = TestingSteps.NodesFor(size), WaitTimeout = TimeSpan.FromMinutes(10) });
        await group(cluster, meter);
    }

    return costs;
}

async Task<Dictionary<string, double>> MeasureStoreAsync(int size)
{
    Dictionary<string, double> costs = [];
    Func<Site, Meter, Task>[] groups =
    [
        KeySteps.RunAsync, CoordinationSteps.RunAsync, CollectionSteps.RunAsync, HostSteps.RunAsync, HubSteps.RunAsync,
        .. kind == "embedded" ? [FileSteps.RunAsync] : (Func<Site, Meter, Task>[])[],
    ];
    foreach (Func<Site, Meter, Task> group in groups)
    {
        await using Site site = await Site.OpenAsync(keelson, kind);
        await group(site, new Meter(size, () => site.CpuTime, costs));
    }

    return costs;
}
