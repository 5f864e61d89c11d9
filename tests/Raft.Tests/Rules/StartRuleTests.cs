using Keelson.Base;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>The options and the state from which a member starts, also after its cluster was lost.</summary>
public sealed class StartRuleTests
{
    private static RaftOptions Smallest => new()
    {
        Self = Member(1),
        HeartbeatTicks = 1,
        ElectionTicks = 2,
        AppendBytesMax = 1,
        AppendsInFlightMax = 1,
        AppendBytesInFlightMax = 1,
        CommittedBytesMax = 1,
        UncommittedBytesMax = 1,
        WindowBytesMax = 0,
        BacklogBytesMax = 0,
        ForwardedBytesMax = 1,
        ForwardersMax = 1,
    };

    // The log holds entries 4 to 6 of term 2, and the first of them is applied.
    private static RaftStart Restart => new(
        new HardState(new Term(2), Member(2)), Appends.Id(3, 1), Configuration.Of(Members(1, 2, 3)), At(4),
        Entries(4, 6, term: 2));

    [Test]
    public void Options_BelowTheSmallestThatWork_AreRefused()
    {
        RaftOptions[] tooSmall =
        [
            Smallest with { Self = default },
            Smallest with { HeartbeatTicks = 0 },
            Smallest with { ElectionTicks = 1 },
            Smallest with { ReluctanceTicks = -1 },
            Smallest with { AppendBytesMax = 0 },
            Smallest with { AppendsInFlightMax = 0 },
            Smallest with { AppendBytesInFlightMax = 0 },
            Smallest with { CommittedBytesMax = 0 },
            Smallest with { UncommittedBytesMax = 0 },
            Smallest with { WindowBytesMax = -1 },
            Smallest with { BacklogBytesMax = -1 },
            Smallest with { ForwardedBytesMax = 0 },
            Smallest with { ForwardersMax = 0 },
        ];

        Assert.That(ScriptedMember.Leading(options: Smallest).Core.Committed, Is.EqualTo(At(1)));
        foreach (RaftOptions options in tooSmall)
        {
            Assert.Throws<InvariantException>(() => _ = new ScriptedMember(options: options), $"{options}");
        }
    }

    [Test]
    public void Restart_OfACompactedLog_ResumesAfterTheAppliedEntry()
    {
        var member = new ScriptedMember(Restart);
        Assert.That((member.Core.Committed, member.Core.Durable), Is.EqualTo((At(4), At(6))));
        member.Receive(Appends.From(leader: 2, member: 1, term: 2, Appends.Id(6, 2)) with { Commit = At(6) });
        Assert.That(Indexes(member.Applied), Is.EqualTo(new long[] { 5, 6 }));
    }

    [Test]
    public void Restart_WithEntriesOfATermThatWasNeverEntered_IsRefused() =>
        Assert.Throws<InvariantException>(() => _ = new ScriptedMember(Restart with { HardState = default }));

    [Test]
    public void Restart_WithADamagedConfiguration_IsRefused()
    {
        Entry damaged = Appends.Entry(4, 2) with { Kind = EntryKind.Configuration };
        Assert.Throws<InvariantException>(() => _ = new ScriptedMember(Restart with { Tail = [damaged] }));
    }

    [Test]
    public void DecideAlone_WritesItsConfigurationInANewTerm_AndThenCommitsTheWholeLog()
    {
        var member = new ScriptedMember(Restart);
        member.Core.DecideAlone();
        Ready ready = member.Core.TakeReady()!;
        Assert.That(ready.HardState, Is.EqualTo(new HardState(new Term(3), Member(1))));
        Assert.That(member.Core.Last, Is.EqualTo(Appends.Id(7, 3)));

        member.Core.Persisted(ready.Write);
        member.Tick(ScriptedMember.TimeoutTicks);
        Assert.That(Indexes(member.Applied), Is.EqualTo(new long[] { 5, 6, 7, 8 }));
    }

    [Test]
    public void DecideAlone_AfterTheMemberTookPartInItsCluster_IsRefused()
    {
        var campaigning = new ScriptedMember();
        campaigning.TickUntilCampaign();
        ScriptedMember installing = ScriptedMember.Following();
        installing.Core.Step(installing.Snapshot(9, 2));
        installing.Core.ReportEnded(Member(2));

        Assert.Throws<InvariantException>(() => ScriptedMember.Following().Core.DecideAlone());
        Assert.Throws<InvariantException>(() => campaigning.Core.DecideAlone());
        Assert.Throws<InvariantException>(() => installing.Core.DecideAlone());
    }
}
