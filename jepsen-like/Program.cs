using System.CommandLine;
using Keelson.Chaos;
using Keelson.Chaos.Disks;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters;
using Keelson.Chaos.Overload;
using Keelson.Chaos.Servers;

Option<string> server = new("--server")
{
    Description = "the program of the members, with the words before its flags",
    DefaultValueFactory = static _ => "out/keelson/keelson store",
};
Option<string?> other = new("--other-server")
{
    Description = "another version: killed members change to it, and back the next time",
};
Option<int> members = new("--members") { Description = "how many there are", DefaultValueFactory = static _ => 3 };
Option<int> clients = new("--clients")
{
    Description = "how many write and read",
    DefaultValueFactory = static _ => 12,
};
Option<int> seconds = new("--seconds") { Description = "how long faults happen", DefaultValueFactory = static _ => 60 };
Option<int> seed = new("--seed")
{
    Description = "the same faults and requests again",
    DefaultValueFactory = static _ => Random.Shared.Next(1_000_000),
};
Option<FaultKind[]> faults = new("--fault")
{
    Description = "only these",
    DefaultValueFactory = static _ => Enum.GetValues<FaultKind>(),
};
Option<bool> staleReads = new("--stale-reads") { Description = "plant an error: the verdict has to be one" };
Option<bool> forced = new("--forced-deletions") { Description = "plant an error: pods of an ordinal overlap" };
Option<bool> overload = new("--overload") { Description = "no faults, but far more clients than can be served" };
Option<int> disks = new("--measure-disks") { Description = "time each fault of a disk, with this many MiB of data" };
RootCommand root = new("chaos: causes faults of processes, links and disks in a cluster, and checks what clients saw")
{
    server, other, members, clients, seconds, seed, faults, staleReads,
    overload, disks,
};
ChaosOptions ReadShared(ParseResult line) => new()
{
    Server = [],
    Folder = "",
    Clients = line.GetValue(clients),
    Duration = TimeSpan.FromSeconds(line.GetValue(seconds)),
    Seed = line.GetValue(seed),
    Faults = line.GetValue(faults)!,
    HasStaleReads = line.GetValue(staleReads),
    HasForcedDeletions = line.GetValue(forced),
};
Array.ForEach(
    MastersCommands.Create([clients, seconds, seed, faults, staleReads, forced], ReadShared), root.Subcommands.Add);
root.SetAction(async (line, stopping) =>
{
    string folder = Path.GetFullPath(Path.Combine(".state/chaos", $"{DateTime.Now:yyyyMMdd-HHmmss}"));
    Directory.CreateDirectory(folder);
    ChaosOptions options = ReadShared(line) with
    {
        Server = line.GetValue(server)!.Split(' '),
        OtherServer = line.GetValue(other)?.Split(' '),
        Members = line.GetValue(members),
        Folder = folder,
    };
    Console.WriteLine($"seed {options.Seed}");
    string? fault;
    try
    {
        fault = await ((line.GetValue(overload), line.GetValue(disks)) switch
        {
            (true, _) => new OverloadRun(options, Console.WriteLine).RunAsync(stopping),
            (_, > 0 and var mebibytes) => new DiskBench(options, mebibytes, Console.WriteLine).RunAsync(stopping),
            _ => new ChaosRun(options, Console.WriteLine).RunAsync(stopping),
        });
    }
    catch (OperationCanceledException) when (stopping.IsCancellationRequested)
    {
        await Console.Error.WriteLineAsync("stopped before anything was checked");
        Directory.Delete(folder, recursive: true);
        return 1;
    }
    catch (Exception exception) when (exception is MemberEndedException or OperationCanceledException)
    {
        // A call that timed out ends here too, which System.CommandLine would not print.
        await Console.Error.WriteLineAsync(exception.Message);
        return 1;
    }

    if (fault is null)
    {
        Console.WriteLine(line.GetValue(disks) > 0 ? "no acknowledged put was lost" : "all guarantees hold");
        Directory.Delete(folder, recursive: true);
    }
    else
    {
        // A faulty watch is described with all its events, which can be very long.
        await File.WriteAllTextAsync(Path.Combine(folder, "verdict"), fault, CancellationToken.None);
        string beginning = fault.Length > 2000 ? $"{fault[..2000]}..." : fault;
        Console.WriteLine($"ANOMALY; its description and the members' data are in {folder}\n{beginning}");
    }

    return fault is null ? 0 : 1;
});
// Stopping a run must not leave its members running.
return await root.Parse(args).InvokeAsync(
    new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(1) });
