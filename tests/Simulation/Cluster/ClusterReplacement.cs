using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Simulation.Disk;
using Keelson.Simulation.OneNode;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Replaces a member that has lost its disk or its log, with the changes that a leader makes when such a member asks.
/// </summary>
internal sealed class ClusterReplacement(ClusterStage stage, List<ClusterNode> core, MemberId old)
{
    private const long RetryMicroseconds = 500_000;

    private readonly MemberId _new = new((ulong)stage.Nodes.Count + 1);

    /// <summary>Adds the successor to the core; false if it does not vote by the deadline.</summary>
    public bool Run(long deadline)
    {
        NodeSettings machine = ClusterSettings.Member(stage.World.RandomOf($"successor of {old}"));
        ClusterNode successor = stage.AddNode(_new, machine with { Faults = [], Disk = DiskTiming.Good });
        core.Add(successor);
        while (stage.World.Now < deadline)
        {
            ClusterNode? leader = core.Find(node => node.IsServing && node.Replica!.Status.Role == RaftRole.Leader);
            if (leader is not null && Step(leader, successor))
            {
                return true;
            }

            stage.RunUntil(stage.World.Now + RetryMicroseconds, static () => false);
        }

        return false;
    }

    /// <summary>True when the replacement is complete.</summary>
    private bool Step(ClusterNode leader, ClusterNode successor)
    {
        var roster = MemberRoster.Read(leader.Engine!);
        if (roster.Members.Count == 0)
        {
            Propose(leader, roster, MembershipChanges.ListFounders(stage.Settings));
            return false;
        }

        if (roster.Find(_new) is not { } member)
        {
            Propose(leader, roster, new MemberReplacement(old, _new));
            return false;
        }

        successor.Join();
        if (member.IsLearner || leader.Replica!.Status.Configuration.IsVoter(_new))
        {
            return true;
        }

        Propose(leader, roster, new AutomaticPromotion(_new));
        return false;
    }

    private static void Propose(ClusterNode leader, MemberRoster roster, IMemberChange change) =>
        _ = leader.Replica!.Changes.ProposeAsync(
            new ConfigurationRequest(roster.Seen, change.Steps, MemberChanges.Encode(change, roster)));
}
