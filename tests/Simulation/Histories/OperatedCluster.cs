using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;

namespace Keelson.Simulation.Histories;

/// <summary>
/// A cluster as its operator sees it: which machines belong to it, and how to start, stop and ask them.
/// </summary>
internal sealed class OperatedCluster(HistoryStage stage)
{
    private const string RejoinCommand = $"`keelson store rejoin {SimulatedDirectory.FullPath}";
    private const int Second = HistoryStage.Second;

    /// <summary>Told to rejoin without a peer. If the cluster is no longer theirs, they may ask for one.</summary>
    private readonly HashSet<HistoryMachine> _unguided = [];

    /// <summary>The machines that belong to the cluster, including those that are down.</summary>
    public List<HistoryMachine> Members { get; } = [];

    public HashSet<HistoryMachine> Learners { get; } = [];

    /// <summary>Members that may ask for a command, because their data is not of this cluster. No other may.</summary>
    public HashSet<HistoryMachine> Stale { get; } = [];

    /// <summary>The machines that no longer belong to it, and still have their flags and volumes.</summary>
    public List<HistoryMachine> Former { get; } = [];

    /// <summary>Voters or learners in the cluster's list whose machines belong to another cluster.</summary>
    public List<HistoryMachine> Absent { get; } = [];

    /// <summary>The generation that the operator regards as the cluster.</summary>
    public ulong Generation { get; private set; }

    /// <summary>Whether starting machines may get their network late, or lose power.</summary>
    public bool HasMishaps { get; init; } = true;

    public List<HistoryMachine> Voters => [.. Members.Except(Learners)];

    public List<HistoryMachine> Running => Members.FindAll(static machine => machine.IsEnabled);

    public string InitialCluster =>
        string.Join(',', Members.Concat(Absent).Select(static machine => $"{machine}={machine.Url}"));

    public RunningMember? Leader => Running.Except(Stale).Select(static machine => machine.Serving)
        .FirstOrDefault(static member => member?.Engine.Replica.Status.Role == RaftRole.Leader);

    public static Member? Find(MemberRoster roster, EndpointUrl url) =>
        roster.Members.FirstOrDefault(member => member.PeerURLs.Contains($"{url}"));

    /// <summary>A running member without which the others are a majority; null if there is none.</summary>
    public HistoryMachine? PickDispensable() => stage.Pick(Members.Where(IsDispensable));

    public bool IsDispensable(HistoryMachine machine) =>
        machine.IsEnabled && 2 * Voters.Count(other => other != machine && other.IsEnabled) > Voters.Count;

    /// <summary>Starts machines in any order. Some get their names or their network late, or lose power.</summary>
    public void Start(params IEnumerable<HistoryMachine> machines)
    {
        int spread = stage.OneIn(2) ? Second / 10 : 6 * Second;
        foreach (HistoryMachine machine in machines)
        {
            long delay = stage.Random.Below(spread);
            long late = stage.World.Now + delay + stage.Random.Below(6 * Second);
            machine.Enable(delay);
            string mishap = "";
            switch (HasMishaps ? stage.Random.Below(8) : -1)
            {
                case 0:
                    (machine.NamelessUntil, mishap) = (late, $", nameless until {late / 1000}");
                    break;
                case 1:
                    (machine.OfflineUntil, mishap) = (late, $", offline until {late / 1000}");
                    break;
                case 2:
                    machine.CutPowerSoon(stage.Random.Below(60));
                    break;
            }

            string flags = $"{machine.Flags.InitialClusterState} {machine.Flags.InitialCluster}";
            stage.Tell($"start {machine} in {delay / 1000} ms{mishap}: {flags}");
        }
    }

    /// <summary>
    /// Stops or kills their processes. Some machines are then switched off, and refuse no connections.
    /// </summary>
    public void Stop(params IReadOnlyList<HistoryMachine> machines)
    {
        foreach (HistoryMachine machine in machines)
        {
            stage.Tell($"stop {machine}");
            machine.Disable();
            if (stage.OneIn(2))
            {
                machine.Crash(losesPower: false);
            }
        }

        stage.Await(
            () => machines.FirstOrDefault(static each => each.IsRunning) is { } slow ? $"{slow} still runs" : null);
        foreach (HistoryMachine machine in machines)
        {
            // The system writes its cache back.
            machine.Volume.Disk.Crash(static _ => Disk.Survival.Whole);
            machine.OfflineUntil = stage.OneIn(2) ? long.MaxValue : 0;
        }
    }

    /// <summary>Repeats a request at any member until the leader's list shows the change.</summary>
    public void Change(PeerRequestKind kind, IMessage request, Func<MemberRoster, bool> isMade)
    {
        Task asking = Task.CompletedTask;
        RunningMember? asked = null;
        string status = "";
        stage.Await(() =>
        {
            bool isIdle = asking.IsCompleted || asked!.Process.IsKilled;
            if (isIdle && Leader is { } leader && isMade(leader.Cluster.Roster))
            {
                return null;
            }

            if (isIdle && stage.Pick(Running)!.Serving is { } member)
            {
                asked = member;
                asking = member.Process.RunAsync(async () =>
                    status = $"{(await member.Cluster.Service.ChangeAsync(kind, request, default)).Status}");
            }

            return $"{kind} is not made: {status}";
        });
    }

    public ulong IdOf(HistoryMachine machine)
    {
        stage.Await(() => Leader is null ? "nobody leads" : null);
        return Find(Leader!.Cluster.Roster, machine.Url)!.ID;
    }

    public void Dismiss(HistoryMachine machine)
    {
        Members.Remove(machine);
        Learners.Remove(machine);
        Stale.Remove(machine);
        Former.Add(machine);
    }

    /// <summary>Whether a machine has printed a command that leads into this cluster, and not into another.</summary>
    public bool OffersRejoin(HistoryMachine machine) =>
        machine.Log.Says($"{RejoinCommand}`") || FindOfferedPeer(machine) is not null;

    /// <summary>Runs the command that the machine has printed, or else the one without a peer.</summary>
    public void Rejoin(HistoryMachine machine)
    {
        HistoryMachine? peer = FindOfferedPeer(machine);
        stage.Tell($"rejoin {machine} {peer}");
        Stop(machine);
        NoteFile.Write(machine.Volume.Disk, RejoinRequest.FileName, "told", $"{peer?.Url}");
        Stale.Remove(machine);
        _unguided.Remove(machine);
        if (peer is null)
        {
            _unguided.Add(machine);
        }

        Start(machine);
    }

    /// <summary>Waits for the cluster that a founding, a restore or a forced start makes.</summary>
    public void AwaitGeneration(HashSet<string> keys)
    {
        stage.Await(() => Leader is null ? "the new cluster has no leader" : null);
        Generation = Leader!.Generation;
        stage.Writes.Begin(Generation, keys);
    }

    /// <summary>
    /// Requires that all running members are back, or print a command that works, and have all writes.
    /// </summary>
    public void Settle()
    {
        Action<HistoryMachine> check = stage.Writes.PrepareCheck(Generation);
        long since = stage.World.Now;
        AwaitGuiding(() => Running.Where(machine => !AsksForRejoin(machine)).Select(FindFault).Max());
        Running.FindAll(machine => FindFault(machine) is not null).ForEach(Rejoin);
        AwaitGuiding(() => Running.Select(FindFault).Max());
        foreach (HistoryMachine machine in Running)
        {
            check(machine);
            Stale.Remove(machine);
            _unguided.Remove(machine);
            machine.Volume.Disk.Faults = null;
        }

        stage.Wait(0);

        bool AsksForRejoin(HistoryMachine machine) => Stale.Contains(machine) && OffersRejoin(machine);

        string? FindFault(HistoryMachine machine) =>
            stage.Writes.HasWorkedSince(machine, since) ? FindWrongPlace(machine) : $"{machine} takes no writes";
    }

    /// <summary>Waits until there is no objection, and meanwhile names a peer to those that ask for one.</summary>
    private void AwaitGuiding(Func<string?> findObjection)
    {
        while (true)
        {
            stage.Await(() => Running.Exists(AsksForPeer) ? null : findObjection());
            if (Running.Find(AsksForPeer) is not { } asking)
            {
                return;
            }

            Rejoin(asking);
        }

        bool AsksForPeer(HistoryMachine machine) => _unguided.Contains(machine) && FindOfferedPeer(machine) is not null;
    }

    private HistoryMachine? FindOfferedPeer(HistoryMachine machine) =>
        Running.Except(Stale).FirstOrDefault(peer => machine.Log.Says($"{RejoinCommand} --peer-url {peer.Url}`"));

    private string? FindWrongPlace(HistoryMachine machine)
    {
        RunningMember member = machine.Serving!;
        if (member.Generation != Generation)
        {
            return $"{machine} serves the generation {member.Generation:x}, not {Generation:x}";
        }

        MemberRoster roster = member.Cluster.Roster;
        if (roster.Members.Count != Members.Count + Absent.Count
            || Members.Exists(each => Find(roster, each.Url) is null))
        {
            return $"{machine} lists {string.Join(' ', roster.Members.SelectMany(static each => each.PeerURLs))}";
        }

        // All must know of a promotion before the operator counts on it.
        Raft.Membership.Configuration applied = roster.Configuration!.Value.Configuration;
        bool hasWrongRole = Running.Except(Stale)
            .Any(each => Learners.Contains(each) == applied.IsVoter(new MemberId(Find(roster, each.Url)!.ID)));
        return hasWrongRole || applied.IsJoint ? $"{machine} has the configuration {applied}" : null;
    }
}
