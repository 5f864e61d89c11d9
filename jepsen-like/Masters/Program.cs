using System.CommandLine;
using Keelson.Bench.Load.Commands;
using Keelson.Chaos;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters;

Option<int> clients = Settings.Number("--clients", 12, "how many write and read");
Option<int> seconds = Settings.Number("--seconds", 60, "how long faults happen");
Option<int> seed = Settings.Number("--seed", Random.Shared.Next(1_000_000), "the same faults and requests again");
Option<FaultKind[]> faults = new("--fault")
{
    Description = "only these",
    DefaultValueFactory = static _ => Enum.GetValues<FaultKind>(),
};
Option<bool> staleReads = new("--stale-reads") { Description = "plant an error: the verdict has to be one" };
Option<bool> forced = new("--forced-deletions") { Description = "plant an error: pods of an ordinal overlap" };
RootCommand root = new("runs masters and nodes in network namespaces");
Array.ForEach(MastersCommands.Create([clients, seconds, seed, faults, staleReads, forced], Read), root.Subcommands.Add);

// Stopping a run must not leave its machines running.
return await root.Parse(args).InvokeAsync(
    new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(1) });

ChaosOptions Read(ParseResult line) => new()
{
    Clients = line.GetValue(clients),
    Duration = TimeSpan.FromSeconds(line.GetValue(seconds)),
    Seed = line.GetValue(seed),
    Faults = line.GetValue(faults)!,
    HasStaleReads = line.GetValue(staleReads),
    HasForcedDeletions = line.GetValue(forced),
};
