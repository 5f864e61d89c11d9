using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Store;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>Clusters that change their members while they are in use.</summary>
public sealed class ConfigurationChangesTests
{
    [Test]
    public async Task Cluster_GrowsFromOneToThreeAndBack_LosesNothing()
    {
        await using var cluster = new ReplicaCluster(3, first: 1);
        ReplicaMember first = cluster.Members[0];
        await first.PutAsync("a", "1");
        foreach (ReplicaMember next in cluster.Members.Skip(1))
        {
            await JoinAsync(first, next);
            Assert.That(await next.GetAsync("a"), Is.EqualTo("1"));
            Assert.That((await next.PutAsync("by", next.Id.ToString())).Error, Is.EqualTo(StoreError.None));
        }

        foreach (ReplicaMember gone in cluster.Members.Skip(1))
        {
            await ChangeUntilDoneAsync(first, new MemberChange(ChangeKind.Remove, gone.Id));
        }

        Assert.That(first.Status!.IsAlone, Is.True);
        Assert.That(await first.GetAsync("by"), Is.EqualTo("3"));
        Assert.That((await first.PutAsync("a", "2")).Error, Is.EqualTo(StoreError.None));
    }

    /// <summary>
    /// A single member answers reads without asking others. This must end as soon as another member may have the
    /// configuration change, because other members may then decide.
    /// </summary>
    [Test]
    public async Task SingleMember_GetsASecondVoter_StopsAnsweringAloneBeforeOthersKnow()
    {
        await using var cluster = new ReplicaCluster(2, first: 1);
        ReplicaMember first = cluster.Members[0];
        await first.PutAsync("a", "1");
        var told = new ConcurrentQueue<bool>();
        cluster.Loses = message =>
        {
            if (message.From == first.Id && message.Entries.Any(IsJoint))
            {
                told.Enqueue(first.Status!.IsAlone);
            }

            return false;
        };
        await JoinAsync(first, cluster.Members[1]);
        Assert.That(told, Is.Not.Empty.And.All.False);
        Assert.That(first.IsCurrent, Is.False);
    }

    /// <summary>
    /// A learner also acknowledges writes of its clients, perhaps before this member has applied them.
    /// </summary>
    [Test]
    public async Task SingleMember_GetsALearner_StopsAnsweringAlone()
    {
        await using var cluster = new ReplicaCluster(2, first: 1);
        ReplicaMember first = cluster.Members[0];
        await first.PutAsync("a", "1");
        Assert.That(first.IsCurrent, Is.True);
        await ChangeUntilDoneAsync(first, new MemberChange(ChangeKind.AddLearner, new MemberId(2)));
        Assert.That(first.IsCurrent, Is.False);
    }

    /// <summary>
    /// A removed member may have acknowledged writes that this one has not applied yet. Until this member has applied
    /// the change that makes it the only one, it must ask.
    /// </summary>
    [Test]
    public async Task MemberOfTwo_BecomesTheOnlyOne_AnswersAloneOnlyWhenItHasAppliedThat()
    {
        await using var cluster = new ReplicaCluster(2, first: 1);
        ReplicaMember first = cluster.Members[0];
        await first.PutAsync("a", "1");
        await JoinAsync(first, cluster.Members[1]);
        var responses = new ConcurrentQueue<bool>();
        first.StatusChanged = status =>
        {
            // Reported as soon as the entry is in the log, before it is durable or applied.
            if (status.IsAlone)
            {
                responses.Enqueue(first.IsCurrent);
            }
        };
        await ChangeUntilDoneAsync(first, new MemberChange(ChangeKind.Remove, cluster.Members[1].Id));
        Assert.That(responses, Is.Not.Empty.And.All.False);
        Assert.That(await first.GetAsync("a"), Is.EqualTo("1"));
        Assert.That(first.IsCurrent, Is.True);
    }

    [Test]
    public async Task Change_OnAnOldState_DoesNotTakePlace()
    {
        await using var cluster = new ReplicaCluster(3, first: 1);
        ReplicaMember first = cluster.Members[0];
        await first.PutAsync("a", "1");
        LogIndex before = first.Engine.State.AppliedIndex;
        await ChangeUntilDoneAsync(first, new MemberChange(ChangeKind.AddLearner, new MemberId(2)));
        ConfigurationResult late = await first.ChangeAsync(before, new MemberChange(ChangeKind.AddLearner, new(3)));
        Assert.That(late.Outcome, Is.EqualTo(ConfigurationOutcome.Outdated));
        Assert.That(first.Status!.Configuration.Learners, Is.EqualTo(new[] { new MemberId(2) }));
    }

    [Test]
    public async Task Change_NotOnTheLeader_DoesNotTakePlace()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember other = cluster.Members.First(member => member != leader);
        ConfigurationResult outcome = await other.ChangeAsync(new MemberChange(ChangeKind.Remove, leader.Id));
        Assert.That(outcome.Outcome, Is.EqualTo(ConfigurationOutcome.NotLeader));
    }

    /// <summary>The change is only in the log of this leader, and the log of the next leader replaces it.</summary>
    [Test]
    public async Task Change_OfAnIsolatedLeader_DoesNotTakePlace()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        await leader.PutAsync("a", "1");
        await cluster.ConvergeAsync();
        cluster.Isolate(leader);
        Task<ConfigurationResult> lonely = leader.ChangeAsync(new MemberChange(ChangeKind.AddLearner, new(9)));
        ReplicaMember next = await cluster.ElectSuccessorAsync(leader);
        await next.PutAsync("a", "2");
        Assert.That(lonely.IsCompleted, Is.False);
        cluster.Heal();
        // The result is unknown if the member receives the state of the next leader and not its log.
        Assert.That((await lonely).Outcome, Is.AnyOf(ConfigurationOutcome.NotLeader, ConfigurationOutcome.Unknown));
        Assert.That(next.Status!.Configuration.Learners, Is.Empty);
    }

    /// <summary>All acknowledged writes exist, and the member waits for no other one, also at its next start.</summary>
    [Test]
    public async Task Member_AfterLosingAllOthers_ContinuesAlone()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember last = cluster.Members[0];
        await last.PutAsync("a", "1");
        foreach (ReplicaMember member in cluster.Members)
        {
            await member.StopAsync();
        }

        last.Start(99, decidesAlone: true);
        Assert.That(await last.GetAsync("a"), Is.EqualTo("1"));
        Assert.That((await last.PutAsync("a", "2")).Error, Is.EqualTo(StoreError.None));
        await last.StopAsync();
        last.Start(100);
        Assert.That(await last.GetAsync("a"), Is.EqualTo("2"));
        Assert.That(last.Status!.IsAlone, Is.True);
    }

    /// <summary>The member first receives the log and then becomes a voter, as servers do it.</summary>
    private static async Task JoinAsync(ReplicaMember leader, ReplicaMember next)
    {
        await ChangeUntilDoneAsync(leader, new MemberChange(ChangeKind.AddLearner, next.Id));
        await ChangeUntilDoneAsync(leader, new MemberChange(ChangeKind.AddVoter, next.Id));
    }

    private static async Task ChangeUntilDoneAsync(ReplicaMember leader, MemberChange change)
    {
        ConfigurationResult outcome = await leader.ChangeAsync(change);
        while (outcome.Outcome is ConfigurationOutcome.Busy or ConfigurationOutcome.Outdated)
        {
            await Task.Delay(1);
            outcome = await leader.ChangeAsync(change);
        }

        Assert.That(outcome.Outcome, Is.EqualTo(ConfigurationOutcome.Committed));
    }

    private static bool IsJoint(Entry entry) => entry.Kind == EntryKind.Configuration
        && ConfigurationCodec.TryDecode(entry.Payload.Span, out Configuration configuration, out _)
        && configuration.IsJoint;
}
