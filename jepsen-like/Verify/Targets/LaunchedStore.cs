using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;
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
        ServerKind[] programs = [.. new[] { kind, _possible.OtherServer }.OfType<ServerKind>()];
        ServerRecord[] versions = [.. programs.Select(ServerRecord.Of)];
        run.Servers.AddRange(versions);
        TightenChecks(programs, versions);
        Console.WriteLine($"starting {_possible.Members} members of {Name}");
        bool repairs = programs.All(RandomDiskFaults.Repairs);
        bool isMeasured = _possible.DataMebibytes > 0;
        FaultKind[] ofDisks = [.. FaultPlan.Damage, .. FaultPlan.Delays];
        Keep(_possible.Members >= 3, "three members", [.. ofDisks, .. FaultPlan.Cuts, FaultKind.Replace]);
        Keep(!isMeasured, "a run without --measure-disks", [.. MemberFaults.Kinds.Except(ofDisks)]);
        Keep(
            _possible.Members == 1 || _possible.Aims.Any(static aim => aim != Aim.Majority),
            "--aim leader or follower",
            [.. MemberFaults.Kinds.Except(MemberFaults.Overlapping)]);
        Keep(repairs || isMeasured, "a server that repairs itself, or --measure-disks", FaultPlan.Damage);
        FaultKind[] onOwnDisks = [FaultKind.PowerLoss, .. FaultPlan.Delays];
        Keep(MachineDisk.IsSupported, "root, loop devices and mkfs.ext4", onOwnDisks);
        _possible = _possible with
        {
            HasDisks = _possible.Faults.Any(onOwnDisks.Contains),
            Flags = !isMeasured && _possible.Faults.Any(FaultPlan.Damage.Contains) ? [RandomDiskFaults.Scrubbing] : [],
        };
        _cluster = await Cluster.StartAsync(kind, _possible, stopping);
        Keep(_cluster.Network.CanCut, "root and ip", FaultPlan.Cuts);
        Keep(
            _cluster.Members.All(static member => member.Disk is { IsUsed: true }),
            "a server that keeps its files in {data} or {folder}",
            [FaultKind.PowerLoss]);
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
                run.LacksNamedFault |= _possible.AreFaultsNamed;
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

    public IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock, Stretch stretch) =>
        new StoreWorkload(_possible with { Seed = options.Seed }, Calls, new OwnLeases(), clock, stretch);

    public Task ExamineAsync() => _bench?.ReadAllAsync() ?? Task.CompletedTask;

    /// <summary>
    /// More is demanded of etcd and Keelson, whose ways are known. Other stores may compact by themselves, or skip
    /// revisions as kine does (Fill in its generic driver).
    /// </summary>
    private void TightenChecks(ServerKind[] programs, ServerRecord[] versions)
    {
        if (!versions.All(static each => each.Version.StartsWith("etcd Version:", StringComparison.Ordinal)))
        {
            return;
        }

        bool isKeelson = versions.All(static each => each.Version.Contains("Keelson", StringComparison.Ordinal));
        _possible = _possible with
        {
            // The measured disk faults write outside the prefix that the clients watch.
            IsOnlyWriter = _possible.DataMebibytes == 0,
            // A flag or a script may turn automatic compaction on.
            IsOnlyCompactor = programs.All(static each =>
                (Path.GetFileName(each.Program), each.Arguments)
                    is (_, ["store"]) or ("dotnet", [_, "store"]) or ("etcd", [])),
            WatchHeaders = isKeelson ? HeaderRule.NeverFall : HeaderRule.CoverEvents,
        };
    }
}
