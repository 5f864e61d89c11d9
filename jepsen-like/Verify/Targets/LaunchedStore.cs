using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Disks;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Targets;

/// <summary>A store whose members this run starts, on empty directories.</summary>
internal sealed class LaunchedStore(ServerKind kind, ChaosOptions wanted) : ITarget
{
    private ChaosOptions _possible = wanted;
    private Cluster? _cluster;
    private DiskBench? _bench;

    public string Name => kind.Name;

    public IReadOnlyList<string> Members => [.. Calls.Select(static member => member.Name)];

    private MemberCalls[] Calls => [.. _cluster!.Members.Select(static member => member.Calls)];

    public async Task OpenAsync(RunRecord run, CancellationToken stopping)
    {
        run.Servers.AddRange(new[] { kind, _possible.OtherServer }.OfType<ServerKind>().Select(ServerRecord.Of));
        Console.WriteLine($"starting {_possible.Members} members of {Name}");
        bool repairs = RandomDiskFaults.Repairs(kind) && RandomDiskFaults.Repairs(_possible.OtherServer ?? kind);
        bool isMeasured = _possible.DataMebibytes > 0;
        FaultKind[] ofDisks = [.. FaultPlan.Damage, .. FaultPlan.Delays];
        Keep(_possible.Members >= 3, "three members", [.. ofDisks, .. FaultPlan.Cuts, FaultKind.Replace]);
        Keep(repairs || isMeasured, "a server that repairs itself, or --measure-disks", FaultPlan.Damage);
        Keep(MachineDisk.IsSupported, "root, loop devices and mkfs.ext4", FaultPlan.Delays);
        _possible = _possible with
        {
            HasDisks = _possible.Faults.Any(FaultPlan.Delays.Contains),
            Flags = !isMeasured && _possible.Faults.Any(FaultPlan.Damage.Contains) ? [RandomDiskFaults.Scrubbing] : [],
        };
        _cluster = await Cluster.StartAsync(kind, _possible, stopping);
        Keep(_cluster.Network.CanCut, "root and ip", FaultPlan.Cuts);
        Keep(ShiftedClock.IsSupported, "Linux on x86-64 with glibc", [FaultKind.ClockJump]);
        if (isMeasured)
        {
            _bench = new DiskBench(_cluster, _possible, repairs);
            await _bench.FillAsync(stopping);
        }

        void Keep(bool isMet, string need, IReadOnlyList<FaultKind> kinds)
        {
            if (!isMet && _possible.Faults.Intersect(kinds).ToArray() is [_, ..] dropped)
            {
                run.Note($"{Name} gets no {string.Join(", ", dropped)}: that needs {need}.");
                _possible = _possible with { Faults = [.. _possible.Faults.Except(kinds)] };
            }
        }
    }

    public Task CloseAsync(RunRecord run)
    {
        _cluster?.Dispose();
        if (run.Chaos.Exists(each => each.Server == Name && each.Violations.Count > 0))
        {
            run.Note($"The logs and data of {Name} are in {_possible.Folder}.");
        }
        else
        {
            _cluster?.RemoveData();
        }

        return Task.CompletedTask;
    }

    public Task<bool> ServesAsync(int member) => _cluster!.Members[member].IsReadyAsync();

    public Task<int?> FindLeaderAsync() => MemberCalls.FindLeaderAsync(Calls);

    public IEnumerable<FaultRecipe> ListFaults(ChaosOptions options, RunClock clock) =>
        _bench?.ListFaults() ?? _possible.Faults.Select(new MemberFaults(_cluster!, _possible, clock).RecipeOf);

    /// <summary>Only of <c>keelson store</c> without flags is it known that it never compacts by itself.</summary>
    public IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock) => new StoreWorkload(
        options with { IsOnlyCompactor = kind.Arguments is ["store"] }, Calls, new OwnLeases(), clock);

    public Task ExamineAsync() => _bench?.ReadAllAsync() ?? Task.CompletedTask;
}
