using System.ComponentModel;
using System.Runtime.InteropServices;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Scheduler;

string[] names = [.. SchedulingCase.All.Select(static known => known.Name)];
if (args is not [var program, var kubernetes, _, _, .. var only] || only.Except(names).Any()
    || !int.TryParse(args[2], out int nodes) || !int.TryParse(args[3], out int pods) || Math.Min(nodes, pods) < 10)
{
    Console.Error.WriteLine($"expected NODES and PODS of at least 10, and ONLY among: {string.Join(' ', names)}");
    return 2;
}

// An orderly exit stops the servers and removes their data.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
Screen.Adapt();
ServerKind keelson = new("keelson", Path.GetFullPath(program), []);
List<ServerKind> schedulers = [keelson with { Arguments = ["scheduler"] }];
if (kubernetes.Length > 0)
{
    schedulers.Add(new("kube-scheduler", Path.GetFullPath($"{kubernetes}/kube-scheduler"), ["--secure-port=0"]));
}

List<string[]> rows = [];
int exitCode = 0;
foreach (SchedulingCase test in SchedulingCase.All.Where(each => only.Length == 0 || only.Contains(each.Name)))
{
    foreach (ServerKind scheduler in schedulers)
    {
        Screen.Progress($"{test.Name}, {scheduler.Name}");
        try
        {
            using var cluster = new BenchCluster(keelson, scheduler, test);
            int count = test.NeedsOwnNodes ? Math.Min(pods, nodes / 2) : pods;
            rows.Add([test.Name, scheduler.Name, .. await cluster.MeasureAsync(nodes, count)]);
        }
        catch (Exception failure) when (failure is IOException or HttpRequestException or Win32Exception)
        {
            Console.Error.WriteLine($"{test.Name} failed with {scheduler.Name}: {failure.Message}");
            exitCode = 1;
        }
    }
}

Screen.Show($"{nodes:N0} nodes", ["workload", "scheduler", .. BenchCluster.Columns], rows);
return exitCode;
