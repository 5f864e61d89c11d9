using Keelson.Raft;
using Keelson.Raft.Membership;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Store.Host.Checks;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// The second phase of a run. A quorum of members is repaired; the others stay as they are, or are removed. The quorum
/// must then answer all calls, make progress, and agree.
/// </summary>
internal sealed class ClusterRecovery(ClusterStage stage)
{
    private const long Second = 1_000_000;
    private const long LivenessMicroseconds = 120 * Second;

    private readonly SeededRandom _random = stage.World.RandomOf("recovery");

    /// <summary>The repaired quorum.</summary>
    public List<ClusterNode> Core { get; private set; } = [];

    private bool Serves => Core.TrueForAll(node => node.IsServing);

    private bool HasConverged => Serves && Core
        .Select(node => (node.Engine!.State.AppliedIndex, node.Engine.State.ChainHash)).Distinct().Count() == 1;

    /// <summary>Returns the first unfulfilled demand; null if there is none.</summary>
    public string? Run()
    {
        string? damaged = FindDamage();
        stage.Faults.ForEach(plan => plan.End());
        stage.NetworkFaults.Stop();
        stage.Network.Settings = NetworkSettings.Good;
        stage.ClientLoad.IsOver = true;
        if (damaged is not null)
        {
            return damaged;
        }

        return RestoreMembers() ?? RequireProgress();
    }

    private long Deadline => stage.World.Now + LivenessMicroseconds;

    /// <summary>Each member whose disk has suffered must be repaired, unless it has lost its log.</summary>
    private string? RestoreMembers()
    {
        ChooseCore();
        if (!stage.RunUntil(Deadline, () => FindSettled() is not null))
        {
            return FindDamage() ?? $"nobody comes to lead though nothing is wrong any more\n{Describe()}";
        }

        Configuration members = FindSettled()!;
        KeepMembers(members);
        bool areScrubbed = AwaitRepairs();
        if ((FindDamage() ?? FindRemainingRot()) is { } damage)
        {
            return damage;
        }

        // Members that never scrub must be found out by their damage.
        if (!areScrubbed && Core[0].Canary != ClusterCanary.NeverScrubs)
        {
            return $"a damaged member is not repaired though a majority is sound\n{Describe()}";
        }

        Core.RemoveAll(static node => node.IsDownForGood);
        return null;
    }

    private string? RequireProgress()
    {
        // A member that installs a snapshot restarts and does not answer meanwhile.
        if (!stage.RunUntil(Deadline, () => HasConverged && stage.IsQuiet))
        {
            return FindDamage() ?? $"calls are not answered though nothing is wrong any more\n{Describe()}";
        }

        // A sync that began on a slow disk delays checkpoints, and everything that waits for them.
        stage.RunUntil(Deadline, () => Core.TrueForAll(node => node.Device.IsIdle));
        // Free disk space is only checked periodically.
        if (!stage.RunUntil(Deadline, () => Serves && Core.TrueForAll(node => node.Engine!.DiskAvailableBytes > 0)))
        {
            return $"a disk has room again and its member does not see it\n{Describe()}";
        }

        if (Core.Select(CallAll).FirstOrDefault(each => each is not null) is { } error)
        {
            return error;
        }

        // Waits until leases have expired, compactions are complete and watches have all events.
        stage.Watchers.ForEach(watcher => watcher.Drains = true);
        stage.RunUntil(stage.World.Now + (30 * Second), static () => false);
        return stage.RunUntil(Deadline, () => HasConverged)
            ? null
            : $"the members do not come to the same state\n{Describe()}";
    }

    /// <summary>
    /// Each member with rot must end a whole scrub that began after the last fault, or find that its log is lost.
    /// </summary>
    private bool AwaitRepairs()
    {
        List<(ClusterNode Node, int Scrubs)> rotten =
            [.. from node in Core where node.HasRot select (node, node.Scrubs)];
        return stage.RunUntil(
            Deadline,
            () => rotten.TrueForAll(static each => each.Node.IsDownForGood || each.Node.Scrubs >= each.Scrubs + 2));
    }

    /// <summary>Checks the disks with other code than the scrub's.</summary>
    private string? FindRemainingRot() => Core.Where(static node => node is { HasRot: true, IsDownForGood: false })
        .SelectMany(node => StoreVerification
            .Run(node.Disk.Clone(_random), static _ => { }, tuning: NodeSettings.LargestPages)
            .Select(damage => $"{node.Name} keeps damage: {damage}"))
        .FirstOrDefault();

    /// <summary>Only rot in its log may keep a member from starting.</summary>
    private string? FindDamage() => stage.Nodes.Where(static node => node is { Damage: not null, HasRottenLog: false })
        .Select(static node => $"{node.Name} refuses to start: {node.Damage!.Message}").FirstOrDefault();

    /// <summary>
    /// Excludes lost members and, as far as a sound quorum remains, some others: they are stopped or isolated. No
    /// member with rot is excused.
    /// </summary>
    private void ChooseCore()
    {
        List<ClusterNode> whole =
            [.. stage.Nodes.Zip(stage.Faults)
                .Where(each => each.First.HasJoined && !each.Second.IsDestroyed).Select(each => each.First)];
        for (int away = _random.Below(2) == 0 ? 0 : _random.Below(whole.Count); away > 0; away--)
        {
            ClusterNode one = whole[_random.Below(whole.Count)];
            if (stage.VoterTracker.Survives(member => member != one.Id && whole.Exists(node => node.Id == member)))
            {
                whole.Remove(one);
            }
        }

        Core = [.. whole, .. stage.Nodes.Where(node => node.HasRot && !node.IsLost)];
        foreach (ClusterNode node in stage.Nodes.Except(Core).Where(node => node.MayStart))
        {
            if (_random.Below(2) == 0)
            {
                node.LoseMachine();
            }
            else
            {
                CutOff(node);
            }
        }
    }

    /// <summary>The committed configuration, once all members agree on a leader; null before.</summary>
    private Configuration? FindSettled()
    {
        ClusterNode? leader = Core.Find(node => node.IsServing && node.Replica!.Status.Role == RaftRole.Leader);
        return leader?.Replica!.Status is { Configuration.IsJoint: false } status
            && leader.Engine!.State.AppliedTerm == status.Term && leader.Engine.State.AppliedIndex >= status.Since
            && stage.MembershipChanges?.IsPendingAt(leader) != true
            && Core.Where(node => status.Configuration.Contains(node.Id) && !node.IsDownForGood)
                .All(node => Follows(node, status))
            ? status.Configuration
            : null;
    }

    private static bool Follows(ClusterNode node, ReplicaStatus leader) =>
        node.IsServing && (node.Replica!.Status.Term, node.Replica.Status.Leader) == (leader.Term, leader.Leader);

    /// <summary>
    /// Removed members may keep running and must not disturb the others; nothing is required of them.
    /// </summary>
    private void KeepMembers(Configuration configuration)
    {
        Core.Where(node => !configuration.Contains(node.Id)).ToList().ForEach(stage.LoseCalls);
        Core.RemoveAll(node => !configuration.Contains(node.Id));
    }

    private void CutOff(ClusterNode node)
    {
        foreach (ClusterNode other in stage.Nodes.Where(other => other != node))
        {
            stage.Network.Cut(node.Id, other.Id);
            stage.Network.Cut(other.Id, node.Id);
        }

        stage.LoseCalls(node);
    }

    /// <summary>Disarms alarms and requires that writes and reads succeed at every member.</summary>
    private string? CallAll(ClusterNode node)
    {
        foreach (Operation last in (Operation[])[
            new Operation.Alarm(AlarmVerb.Deactivate, 1, AlarmType.NoSpace),
            new Operation.Alarm(AlarmVerb.Deactivate, 2, AlarmType.NoSpace),
            new Operation.Put("a", $"the last one of {node.Name}"),
            new Operation.Range("\0", "\0")])
        {
            if (!node.IsServing)
            {
                return $"{node.Name} does not stay up though nothing is wrong any more";
            }

            int installed = node.InstalledStates;
            Call call = stage.Clients[0].CallNow(last, node);
            if (!stage.RunUntil(Deadline, () => stage.IsQuiet) || !call.Succeeded)
            {
                if (node.InstalledStates > installed && stage.RunUntil(Deadline, () => HasConverged))
                {
                    // A snapshot replaced the store during the calls.
                    return CallAll(node);
                }

                return $"{call} by {node.Name} although nothing is wrong any more\n{Describe()}";
            }
        }

        return null;
    }

    private string Describe() => string.Join('\n', stage.Nodes.Select(node => node.Replica is { } replica
        ? $"{node.Name}: {replica.Status}, applied {node.Engine!.State.AppliedIndex}"
        : $"{node.Name}: {(node.IsLost ? "lost" : "down")}"));
}
