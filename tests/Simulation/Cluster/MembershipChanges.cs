using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Membership;
using Keelson.Simulation.World;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Changes the membership during a run: members join as learners, are promoted and removed, through whichever member
/// considers itself the leader. A quorum of intact members always remains.
/// </summary>
internal sealed class MembershipChanges
{
    private readonly ClusterStage _stage;
    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Distribution _interval;
    private (ClusterNode Leader, int Boot, IMemberChange Change, ConfigurationRequest Request)? _inProgress;

    /// <param name="pause">Time between two changes.</param>
    public MembershipChanges(ClusterStage stage, Distribution pause)
    {
        _stage = stage;
        _world = stage.World;
        _random = _world.RandomOf("turnover");
        _interval = pause;
        PlanNext();
    }

    /// <summary>Number of changes.</summary>
    public int Made { get; private set; }

    private static FirstMembers ListFounders(ClusterSettings cluster) =>
        new([.. cluster.Members.Select(id => new InitialMember(id, $"{id}", UrlsOf(id)))]);

    /// <summary>Whether this member was asked for a change, and may still make it.</summary>
    public bool IsPendingAt(ClusterNode node) => _inProgress is var (leader, boot, _, request)
        && leader == node && leader.Boots == boot && !request.Outcome.IsCompleted;

    private void PlanNext() => _world.After(_interval.Draw(_random), "members change", () =>
    {
        if (!_stage.ClientLoad.IsOver)
        {
            CheckLast();
            if (_inProgress is null && FindLeader() is { } leader)
            {
                TryChange(leader);
            }

            PlanNext();
        }
    });

    /// <summary>If the member that was asked has ended, the logs show the outcome.</summary>
    private void CheckLast()
    {
        if (_inProgress is not var (leader, boot, change, request)
            || (!request.Outcome.IsCompleted && leader.IsServing && leader.Boots == boot))
        {
            return;
        }

        _inProgress = null;
        _stage.VoterTracker.Wanted = null;
        if (request.Outcome is { IsCompletedSuccessfully: true, Result.Outcome: ConfigurationOutcome.Committed })
        {
            Made++;
            _world.Note($"members changed: {change}");
            if (change is MemberRemoval removal)
            {
                PlanEnd(_stage.Nodes.First(node => node.Id == removal.Id));
            }
        }
    }

    /// <summary>A removed member stops when it learns of its removal: soon, late or never.</summary>
    private void PlanEnd(ClusterNode removed)
    {
        if (_random.Below(3) != 0)
        {
            _world.After(new Distribution(1000, 3_000_000).Draw(_random), $"{removed.Name} is not needed", () =>
            {
                if (!removed.IsDownForGood)
                {
                    removed.LoseMachine();
                }
            });
        }
    }

    private ClusterNode? FindLeader()
    {
        List<ClusterNode> leaders = [.. _stage.Nodes.Where(node =>
            node.IsServing && node.Machine is { IsPaused: false } && node.Replica!.Status.Role == RaftRole.Leader)];
        return leaders.Count == 0 ? null : leaders[_random.Below(leaders.Count)];
    }

    private void TryChange(ClusterNode leader)
    {
        try
        {
            var roster = MemberRoster.Read(leader.Engine!);
            _stage.Nodes.Where(node => roster.Find(node.Id) is not null).ToList().ForEach(node => node.Join());
            if (Draw(roster, leader.Replica!.Status.Configuration) is { } change)
            {
                Change(leader, roster, change);
            }
        }
        catch (Exception exception) when (leader.MayThrow(exception))
        {
            _world.Note($"{leader.Name} does not know its members: {exception.Message}");
        }
    }

    private void Change(ClusterNode leader, MemberRoster roster, IMemberChange change)
    {
        var after = new SortedSet<MemberId>(leader.Replica!.Status.Configuration.Voters);
        foreach (MemberChange step in change.Steps)
        {
            if (step.Kind == ChangeKind.AddVoter)
            {
                after.Add(step.Member);
            }
            else
            {
                after.Remove(step.Member);
            }
        }

        _stage.VoterTracker.Wanted = Configuration.Of(after);
        if (after.Count == 0 || !_stage.VoterTracker.Survives(_stage.IsIntact))
        {
            _stage.VoterTracker.Wanted = null;
            return;
        }

        _world.Note($"{leader.Name} is to change the members: {change}");
        var request = new ConfigurationRequest(roster.Seen, change.Steps, MemberChanges.Encode(change, roster));
        _ = leader.Replica.Changes.ProposeAsync(request);
        _inProgress = (leader, leader.Boots, change, request);
    }

    private IMemberChange? Draw(MemberRoster roster, Configuration configuration)
    {
        if (roster.Members.Count == 0)
        {
            return ListFounders(_stage.Settings);
        }

        List<MemberId> members = [.. roster.Members.Select(member => new MemberId(member.ID))];
        MemberId one = members[_random.Below(members.Count)];
        ClusterNode? newcomer = _stage.Nodes.Find(node => !node.HasJoined);
        if (newcomer is not null && _stage.Nodes.Find(node => node.IsLost && members.Contains(node.Id)) is { } lost)
        {
            return new MemberReplacement(lost.Id, newcomer.Id);
        }

        return _random.Below(3) switch
        {
            0 when newcomer is not null =>
                new MemberAddition(newcomer.Id, UrlsOf(newcomer.Id), IsLearner: _random.Below(2) == 0),
            1 => members.Where(id => !configuration.IsVoter(id)).Select(Promote).FirstOrDefault(),
            2 => new MemberRemoval(one),
            _ => null,
        };

        IMemberChange Promote(MemberId id) =>
            roster.Find(id)!.IsLearner ? new MemberPromotion(id) : new AutomaticPromotion(id);
    }

    private static string[] UrlsOf(MemberId id) => [$"http://member-{id}:2380"];
}
