using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Simulation.Rollouts;

/// <summary>What the machines see of each other, and what the diagnosis would say.</summary>
internal sealed partial class RolloutRun
{
    /// <summary>After this long without a heartbeat, a node is not ready.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(50);

    private static readonly MachineResponse Silence = new(null, new("timed out"));

    private bool HasQuorum => _machines.Count(Votes) * 2 > _machines.Count(static machine => machine.IsMember);

    private bool HasApi => HasQuorum && _machines.Exists(machine =>
        machine.Role == MachineRole.Master && Votes(machine) && FlawOf(machine) != ReleaseFlaw.BreaksTheApi);

    private bool AreNodesLockedOut => _machines.Where(static machine => machine.Role == MachineRole.Master)
        .All(master => FlawOf(master) == ReleaseFlaw.LocksNodesOut || !Votes(master));

    private bool IsOn(RolloutMachine machine) => _now >= machine.OffUntil;

    private ReleaseFlaw FlawOf(RolloutMachine machine) =>
        machine.HasRelease && _showsOnNodes != machine.IsMember && _now - machine.Started > _onset
        && _victims?.Contains(machine) != false
            ? _flaw
            : ReleaseFlaw.None;

    private bool Runs(RolloutMachine machine) => IsOn(machine) && _now > machine.Started
        && FlawOf(machine) != ReleaseFlaw.Exits
        && FlawOf(machine) is not (ReleaseFlaw.Hangs or ReleaseFlaw.Crashes or ReleaseFlaw.FillsTheDiskAndCrashes);

    private bool IsOnline(RolloutMachine machine) =>
        _now >= machine.OfflineUntil && FlawOf(machine) != ReleaseFlaw.CutsTheMachineOff;

    private bool Responds(RolloutMachine machine) => Runs(machine) && IsOnline(machine);

    /// <summary>A single master needs no network for its store.</summary>
    private bool Votes(RolloutMachine machine) => machine.IsMember && Runs(machine)
        && (IsOnline(machine) || !_machines[1].IsMember)
        && FlawOf(machine) is not (ReleaseFlaw.LosesItsVote or ReleaseFlaw.FillsTheDisk);

    private bool ReachesCluster(RolloutMachine machine) => machine.IsMember
        ? Votes(machine) && HasQuorum
        : IsOnline(machine) && HasApi && !AreNodesLockedOut
            && _machines.Exists(master => master.Role == MachineRole.Master && IsOnline(master));

    private bool Reaches(RolloutMachine from, RolloutMachine to) =>
        from == to ? Runs(to) : IsOnline(from) && Responds(to);

    private Symptom? SymptomOf(RolloutMachine machine)
    {
        if (machine.IsMember)
        {
            bool lacksApi = machine.Role == MachineRole.Master && FlawOf(machine) == ReleaseFlaw.BreaksTheApi;
            return Symptom.Of(StoreOf(machine), machine.Name) ?? (lacksApi ? new(SymptomKind.Failure, "no API") : null);
        }

        return !ReachesCluster(machine) ? new(SymptomKind.CutOff, "it reaches no master")
            : _now - machine.LastHeartbeat > Grace ? new(SymptomKind.Hang, "its node no longer reports")
            : null;
    }

    private MachineResponse Ask(RolloutMachine from, RolloutMachine machine) =>
        !Reaches(from, machine) || FlawOf(machine) == ReleaseFlaw.GivesNoReport ? Silence : new(
            new MachineReport(machine.Name, machine.Role, machine.HasRelease ? "2.0.0" : "1.0.0")
            {
                Peers = [],
                Findings = [],
                DiskFreeBytes = FlawOf(machine) == ReleaseFlaw.FillsTheDisk ? 0 : long.MaxValue,
                VoteObstacle = machine.IsMember && !ReachesCluster(machine) ? "it commits nothing" : null,
                Upgrade = machine.State?.Progress,
            },
            null);

    private StoreFacts StoreOf(RolloutMachine own) => new(
    [
        .. from member in _machines
           where member.IsMember
           select new StoreMemberFacts(member.Name, Reaches(own, member) ? null : Silence.Error)
           {
               IsArbiter = member.Role == MachineRole.Arbiter,
               Response = Ask(own, member),
           },
    ])
    {
        Leader = _machines.Find(Votes)?.Name,
    };

    private bool IsDown(RolloutMachine node) =>
        _now - node.LastHeartbeat > Grace || FlawOf(node) == ReleaseFlaw.FailsItsNode;

    private MachineFacts Survey(RolloutMachine own, Func<string, bool> asks, Func<string, bool> asksDown) => new()
    {
        Directory = "data",
        Machine = new MachineFile
        {
            IsMaster = true,
            HasJoined = false,
            Name = own.Name,
            Address = "",
            Servers = [],
            Introducers = [],
            Flags = [],
        },
        Now = Date,
        Store = StoreOf(own),
        Unknown = HasApi ? null : new("no API server is ready"),
        Nodes = [.. Nodes.Select(static node => new NodeFacts(node.Name, ""))],
        Machines =
        [
            .. from machine in _machines
               where machine.IsMember || (HasApi && asks(machine.Name))
               let isDown = machine.IsMember ? !Reaches(own, machine) : IsDown(machine)
               let response = isDown && !asksDown(machine.Name) ? Silence : Ask(own, machine)
               select new ClusterMachine(machine.Name, machine.Role, response) { IsDown = isDown },
        ],
    };

    private Examination Examine(RolloutMachine own, IReadOnlySet<string> nodes)
    {
        bool Asks(string node) => nodes.Contains(node)
            && (fault != RolloutFault.OnlyWitnesses || !_plan.IsWatched || _plan.Witnesses!.Contains(node));
        MachineFacts facts = Survey(own, Asks, Asks);
        IEnumerable<Finding> findings =
            from machine in _machines
            from topic in FaultsOf(machine)
            select Finding.Error(topic, $"{topic} fails on {machine.Name}", "")
                .About(topic == "scheduler" ? [] : [machine.Name]);
        return fault == RolloutFault.NoDiagnosis
            ? new Examination(new Dictionary<string, MachineRole>(), [])
            : Examination.Of(facts, findings);
    }

    private IEnumerable<string> FaultsOf(RolloutMachine machine)
    {
        ReleaseFlaw flaw = FlawOf(machine);
        bool hasNode = machine.Role != MachineRole.Arbiter;
        (string Topic, bool Fails)[] all =
        [
            ("DNS", machine.IllUntil > _now),
            ("nodes", hasNode && IsDown(machine)),
            ("store", machine.IsMember && !Votes(machine)),
            (ExchangeDiagnosis.Topic, hasNode && flaw == ReleaseFlaw.CutsThePodNetwork),
            ("API", machine.Role == MachineRole.Master && flaw == ReleaseFlaw.BreaksTheApi),
            ("scheduler", flaw == ReleaseFlaw.StopsTheScheduler && machine == _machines.Find(Votes)),
        ];
        return from each in all where each.Fails select each.Topic;
    }
}
