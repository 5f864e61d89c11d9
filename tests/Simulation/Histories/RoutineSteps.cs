using Keelson.Etcd;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.Simulation.Histories;

/// <summary>Steps that touch no data. Each returns false if it does not fit the cluster.</summary>
internal sealed class RoutineSteps(HistoryStage stage, OperatedCluster cluster)
{
    private const int MembersMax = 5;
    private const int Second = HistoryStage.Second;

    /// <summary>The leader adds nobody unless the running voters are a majority even with one more.</summary>
    public bool MayGrow => cluster.Members.Count < MembersMax && (cluster.Voters.Count == 1
        || 2 * cluster.Voters.Count(static voter => voter.IsEnabled) > cluster.Voters.Count + 1);

    /// <summary>The cluster's machines must be empty.</summary>
    public void Found(string token)
    {
        cluster.Members.ForEach(each => each.Flags = each.Flags with
        {
            InitialCluster = cluster.InitialCluster,
            InitialClusterToken = token,
            InitialClusterState = "new",
            IsArbiter = false,
        });
        cluster.Start(cluster.Members);
        cluster.AwaitGeneration([]);
    }

    public bool Add(bool isLearner = false, bool isArbiter = false)
    {
        if (!MayGrow || (isArbiter && cluster.Members.Exists(static member => member.Flags.IsArbiter)))
        {
            return false;
        }

        Add(stage.AddMachine(), isLearner, isArbiter);
        return true;
    }

    /// <summary>The machine must be empty.</summary>
    public void Add(HistoryMachine machine, bool isLearner = false, bool isArbiter = false)
    {
        cluster.Change(
            PeerRequestKind.MemberAdd,
            new MemberAddRequest { PeerURLs = { $"{machine.Url}" }, IsLearner = isLearner },
            roster => OperatedCluster.Find(roster, machine.Url) is not null);
        cluster.Members.Add(machine);
        if (isLearner)
        {
            cluster.Learners.Add(machine);
        }

        machine.Flags = machine.Flags with
        {
            InitialCluster = cluster.InitialCluster,
            InitialClusterState = DrawState(),
            IsArbiter = isArbiter,
        };
        cluster.Start(machine);
    }

    public bool Introduce()
    {
        if (!MayGrow)
        {
            return false;
        }

        HistoryMachine machine = stage.AddMachine();
        machine.Flags = machine.Flags with { Introducers = [stage.Pick(cluster.Running)!.Url] };
        cluster.Members.Add(machine);
        cluster.Start(machine);
        cluster.Settle();

        // With this flag, a machine that has lost its disk would undo its removal.
        machine.Flags = machine.Flags with { Introducers = [], InitialClusterState = "existing" };
        return true;
    }

    public bool Promote()
    {
        if (stage.Pick(cluster.Running.Intersect(cluster.Learners)) is not { } learner)
        {
            return false;
        }

        cluster.Change(
            PeerRequestKind.MemberPromote,
            new MemberPromoteRequest { ID = cluster.IdOf(learner) },
            roster => OperatedCluster.Find(roster, learner.Url) is { IsLearner: false });
        return cluster.Learners.Remove(learner);
    }

    public bool Shrink()
    {
        HistoryMachine machine = stage.Pick(cluster.Members)!;
        List<HistoryMachine> rest = cluster.Voters.FindAll(voter => voter != machine);
        if (2 * rest.Count(static voter => voter.IsEnabled) <= rest.Count)
        {
            return false;
        }

        stage.Tell($"remove {machine}");
        machine.Log.Clear();
        cluster.Change(
            PeerRequestKind.MemberRemove,
            new MemberRemoveRequest { ID = cluster.IdOf(machine) },
            roster => OperatedCluster.Find(roster, machine.Url) is null);
        cluster.Dismiss(machine);
        SettleFormer();
        return true;
    }

    public bool ChangeUrl()
    {
        HistoryMachine machine = stage.Pick(cluster.Running)!;
        EndpointUrl url = machine.CreateUrl();
        stage.Tell($"move {machine} to {url}");
        cluster.Change(
            PeerRequestKind.MemberUpdate,
            new MemberUpdateRequest { ID = cluster.IdOf(machine), PeerURLs = { $"{url}" } },
            roster => OperatedCluster.Find(roster, url) is not null);
        cluster.Stop(machine);
        if (stage.OneIn(2))
        {
            string list = machine.Flags.InitialCluster.Replace($"{machine.Url}", $"{url}", StringComparison.Ordinal);
            machine.Flags = machine.Flags with { InitialCluster = list };
        }

        machine.MoveTo(url);
        cluster.Start(machine);
        return true;
    }

    public bool ChangeFlags()
    {
        HistoryMachine machine = stage.Pick(cluster.Running)!;
        cluster.Stop(machine);
        machine.Flags = machine.Flags with
        {
            InitialCluster = stage.OneIn(2) ? cluster.InitialCluster : machine.Flags.InitialCluster,
            InitialClusterState = DrawState(),
        };
        cluster.Start(machine);
        return true;
    }

    public bool RestartAll()
    {
        List<HistoryMachine> running = cluster.Running;
        cluster.Stop(running);
        cluster.Start(running);
        return true;
    }

    public bool Leave()
    {
        if (cluster.PickDispensable() is not { } machine)
        {
            return false;
        }

        cluster.Stop(machine);
        return true;
    }

    public bool BringBack()
    {
        List<HistoryMachine> machines =
            [.. cluster.Members.Except(cluster.Running), .. cluster.Former.Where(_ => !stage.OneIn(3))];
        cluster.Start(machines);
        SettleFormer();
        return machines.Count > 0;
    }

    /// <summary>
    /// Requires that the former members that run print a command. Some get it, and the rest are stopped.
    /// </summary>
    public void SettleFormer()
    {
        List<HistoryMachine> former = cluster.Former.FindAll(static machine => machine.IsEnabled);
        List<HistoryMachine> informed = former.FindAll(KnowsAMember);
        stage.Await(() => informed.Find(each => !cluster.OffersRejoin(each)) is { } silent
            ? $"the former member {silent} prints no command"
            : null);
        stage.Wait(former.Count * stage.Random.Below(5 * Second));
        cluster.Stop(former);
        cluster.Settle();
        foreach (HistoryMachine machine in informed.Where(_ => MayGrow && !stage.OneIn(3)))
        {
            cluster.Former.Remove(machine);
            cluster.Members.Add(machine);
            cluster.Rejoin(machine);
            cluster.Settle();
        }
    }

    /// <summary>Nobody calls a former member, so one whose addresses are all outdated can learn nothing.</summary>
    private bool KnowsAMember(HistoryMachine machine)
    {
        string[] peers = NoteFile.Read(machine.Volume.Copy(machine.Random).Disk, PeersFile.FileName) ?? [];
        string known = string.Join(' ', [machine.Flags.InitialCluster, .. peers]);
        return cluster.Running.Except(cluster.Stale)
            .Any(each => known.Contains($"{each.Url}", StringComparison.Ordinal));
    }

    private string DrawState() => stage.OneIn(2) ? "new" : "existing";
}
