using System.Globalization;
using Keelson.Bench.Scheduler;

// usage: scheduler [number of nodes] [names of cases]
int nodes = args is [var first, ..] ? int.Parse(first, CultureInfo.InvariantCulture) : 5000;
string[] requested = [.. args.Skip(1)];
if (requested.FirstOrDefault(static name => !SchedulingCase.All.Any(candidate => candidate.Name == name))
    is { } unknown)
{
    Console.Error.WriteLine(
        $"no case {unknown}; there are: {string.Join(' ', SchedulingCase.All.Select(static known => known.Name))}");
    return 2;
}

// Warm up: the first pods wait for the JIT, which a native build does not have.
await using (BenchCluster small = await BenchCluster.StartAsync())
{
    await small.AddNodesAsync(100);
    await small.ScheduleAsync(3000, SchedulingCase.All[0].PodOf);
}

Console.WriteLine($"{nodes} nodes; kube-scheduler's floor is for 5,000");
Console.WriteLine($"{"case",-16} {"pods",6} {"pods/s",8} {"floor",8} {"CPU a pod",11}");
foreach (SchedulingCase test in SchedulingCase.All.Where(
    candidate => requested.Length == 0 || requested.Contains(candidate.Name)))
{
    await using BenchCluster cluster = await BenchCluster.StartAsync();
    await cluster.AddNodesAsync(nodes);
    await cluster.ScheduleAsync(test.First, test.PodOf);
    Speed speed = await cluster.ScheduleAsync(test.Pods, test.PodOf);
    Console.WriteLine(
        $"{test.Name,-16} {test.Pods,6} {speed.PodsPerSecond,8:N0} {test.Floor,8:N0} {speed.ProcessorPerPod,8:N0} µs");
}

return 0;
