using Keelson.Base;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>How a follower treats appends, heartbeats and snapshots that are late, early or absurd.</summary>
public sealed class FollowerRuleTests
{
    [Test]
    public void Append_BeforeTheCommitIndex_IsAnsweredWithThatIndex()
    {
        Message response = ScriptedMember.Following().Receive(Appends.From(2, 1, term: 2, default, 1)).Single();
        Assert.That((response.Rejected, response.Index), Is.EqualTo((false, At(2))));
    }

    /// <summary>The index after the last entry must still be a number.</summary>
    [TestCase(-1, false)]
    [TestCase(long.MaxValue - 1, false)]
    [TestCase(long.MaxValue - 2, true)]
    public void Point18_Append_IsAnsweredOnlyIfItsIndexesArePossible(long previous, bool isAnswered)
    {
        Message append = Appends.From(2, 1, term: 2, Appends.Id(previous, 2), 2);
        Assert.That(ScriptedMember.Following().Receive(append), Has.Count.EqualTo(isAnswered ? 1 : 0));
    }

    [Test]
    public void Point06_Append_AfterTheEndOfTheLog_IsRejectedWithTheLastEntryAsHint()
    {
        Message response = ScriptedMember.Following().Receive(Appends.From(2, 1, term: 2, Appends.Id(9, 2))).Single();
        Assert.That((response.Rejected, response.Hint), Is.EqualTo((true, Appends.Id(4, 1))));
    }

    [TestCase(3, 3, false)]
    [TestCase(4, 4, false)]
    [TestCase(5, 2, true)]
    public void Point04_Heartbeat_CommitsEntriesThatAreThere_OrProvesTheirLoss(long commit, long committed, bool isLoss)
    {
        ScriptedMember member = ScriptedMember.Following();
        Message heartbeat = member.From(2, MessageKind.Heartbeat) with { Commit = At(commit) };
        Assert.That(member.Core.ProvesLoss(heartbeat), Is.EqualTo(isLoss));
        member.Receive(heartbeat);
        Assert.That(member.Core.Committed, Is.EqualTo(At(committed)));
    }

    [Test]
    public void CommitIndex_InAnAppendOrForAnotherMember_ProvesNoLoss()
    {
        ScriptedMember member = ScriptedMember.Following();
        Message heartbeat = member.From(2, MessageKind.Heartbeat) with { Commit = At(9) };
        Assert.That(member.Core.ProvesLoss(heartbeat with { Kind = MessageKind.Append }), Is.False);
        Assert.That(member.Core.ProvesLoss(heartbeat with { To = Member(3) }), Is.False);
    }

    [Test]
    public void Configuration_WhoseEntryIsReplaced_IsUndone()
    {
        ScriptedMember member = ScriptedMember.Following();
        Configuration before = member.Core.Configuration;
        byte[] payload = ConfigurationCodec.Encode(before with { Learners = Members(4) }, []);
        var change = new Entry(At(5), new Term(2), EntryKind.Configuration, payload);
        member.Receive(Appends.From(2, 1, term: 2, Appends.Id(4, 1)) with { Entries = [change] });
        Assert.That(member.Core.Configuration.Learners, Is.EqualTo(Members(4)));

        member.Receive(Appends.From(3, 1, term: 3, Appends.Id(4, 1), 3));
        Assert.That(member.Core.Configuration, Is.EqualTo(before));
    }

    [TestCase(1, 1, false, 2)]
    [TestCase(2, 2, false, 2)]
    [TestCase(3, 1, false, 3)]
    [TestCase(3, 2, true, 3)]
    [TestCase(9, 2, true, 9)]
    public void Point13_Snapshot_IsInstalledOnlyIfTheLogCannotReachIt_AsTheCorePredicts(
        long index, long term, bool installs, long committed)
    {
        ScriptedMember member = ScriptedMember.Following();
        Message snapshot = member.Snapshot(index, term);
        Assert.That(member.Core.WouldInstall(snapshot), Is.EqualTo(installs));
        Assert.That(member.Core.Covers(snapshot.Previous), Is.EqualTo(!installs));

        Assert.That(member.Receive(snapshot).Single().Index, Is.EqualTo(At(committed)));
        Assert.That(member.Core.Committed, Is.EqualTo(At(committed)));
        Assert.That(member.Core.Durable, Is.EqualTo(At(installs ? index : 4)));
        Assert.That(member.Core.Configuration.Voters, Is.EqualTo(Members(1, 2, installs ? 4 : 3)));
    }

    [Test]
    public void Point13_SnapshotOfAnOldLeader_OrAnAppend_WouldInstallNothing()
    {
        ScriptedMember member = ScriptedMember.Following();
        Message snapshot = member.Snapshot(9, 1);
        Assert.That(member.Core.WouldInstall(snapshot with { Term = new Term(1) }), Is.False);
        Assert.That(member.Core.WouldInstall(snapshot with { Kind = MessageKind.Append }), Is.False);
    }

    [Test]
    public void Point03_Write_OfEntriesThatASnapshotReplaced_MakesNothingDurable()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Core.Step(Appends.From(2, 1, term: 2, Appends.Id(4, 1), 1));
        long write = member.Core.TakeReady()!.Write;
        member.Core.Step(member.Snapshot(9, 2));
        member.Core.Persisted(write);
        Assert.That(member.Core.Durable, Is.EqualTo(At(0)));
    }

    [Test]
    public void Compaction_ThroughASnapshotThatIsStillBeingWritten_IsIgnored()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.DiskStalls = true;
        member.Receive(member.Snapshot(9, 2));
        member.Core.CompactThrough(At(9));
        Assert.That(member.Core.Last, Is.EqualTo(Appends.Id(9, 2)));
    }

    [Test]
    public void Completion_OfAWriteThatWasNeverHandedOut_IsRefused() =>
        Assert.Throws<InvariantException>(() => new ScriptedMember().Core.Persisted(1));

    [TestCase(0UL, 1)]
    [TestCase(7UL, 0)]
    public void Forward_ThatTheLeaderWouldIgnoreAsMalformed_IsRefused(ulong incarnation, long number)
    {
        RaftCore core = ScriptedMember.Following().Core;
        Assert.Throws<InvariantException>(() => core.Forward(core.Term, incarnation, number, default));
    }
}
