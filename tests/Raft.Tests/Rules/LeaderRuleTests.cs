using Keelson.Base;
using Keelson.Raft.Messages;
using Keelson.Raft.Replication;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>What a leader sends to whom, and the limits of what it accepts.</summary>
public sealed class LeaderRuleTests
{
    [Test]
    public void SecondLeader_OfTheSameTerm_StopsTheMember()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        Assert.Throws<InvariantException>(() => leader.Receive(leader.From(2, MessageKind.Heartbeat)));
    }

    [Test]
    public void Point04_Heartbeat_CommitsNothingThatOnlyAMinorityHolds()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 5);
        leader.Propose();
        leader.Acknowledge(2);
        Assert.That(leader.Tick(1).Single(heartbeat => heartbeat.To == Member(2)).Commit, Is.EqualTo(At(1)));
    }

    [Test]
    public void Follower_ThatEnded_IsProbed_UntilItConfirmsWhatItHeld()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Propose();
        leader.Acknowledge(2);
        leader.Core.ReportEnded(Member(2));

        leader.AcknowledgeThrough(At(1), 2);
        Assert.That(leader.ProgressOf(2).State, Is.EqualTo(ProgressState.Probe), "a delayed response proves nothing");
        leader.AcknowledgeThrough(At(2), 2);
        Assert.That(leader.ProgressOf(2).State, Is.EqualTo(ProgressState.Replicate));
    }

    [TestCase(2, ProgressState.Snapshot)]
    [TestCase(3, ProgressState.Replicate)]
    public void Follower_WaitsForItsSnapshot_UntilItReachesTheStartOfTheLog(long index, ProgressState state)
    {
        ScriptedMember leader = SendingASnapshot();
        List<Message> sent = leader.AcknowledgeThrough(At(index), 3);
        Assert.That(sent.Select(message => message.Kind), Has.None.EqualTo(MessageKind.Snapshot));
        Assert.That(leader.ProgressOf(3).State, Is.EqualTo(state));
    }

    [TestCase(true, MessageKind.Append)]
    [TestCase(false, MessageKind.Snapshot)]
    public void Snapshot_IsSentAgainAfterTheNextHeartbeat_OnlyIfItDidNotArrive(bool arrived, MessageKind next)
    {
        ScriptedMember leader = SendingASnapshot();
        leader.Core.ReportSnapshot(Member(3), arrived);
        Assert.That(leader.Run(), Is.Empty);
        Assert.That(leader.Receive(leader.From(3, MessageKind.HeartbeatResponse)).Single().Kind, Is.EqualTo(next));
    }

    [Test]
    public void LateReport_OfASnapshot_DoesNotInterruptReplication()
    {
        ScriptedMember leader = SendingASnapshot();
        leader.Acknowledge(3);
        leader.Core.ReportSnapshot(Member(3), arrived: true);
        Assert.That(leader.ProgressOf(3).State, Is.EqualTo(ProgressState.Replicate));
    }

    [Test]
    public void Batch_LargerThanOneAppend_LeavesAtOnce()
    {
        RaftCore core = ScriptedMember.Leading(options: ScriptedMember.Defaults with { AppendBytesMax = 1 }).Core;
        core.Propose(core.Term, default, out _);
        core.Propose(core.Term, default, out _);
        Assert.That(core.TakeReady()!.Messages.Count(append => append.To == Member(2)), Is.EqualTo(2));
    }

    [Test]
    public void CommitIndex_TakesNoRoomInAWindow_ButWaitsWhileThatIsFull()
    {
        ScriptedMember leader = ScriptedMember.Leading(3, ScriptedMember.Defaults with { AppendsInFlightMax = 1 });
        Assert.That(leader.Propose().Select(append => append.To), Is.EqualTo(Members(2, 3)));
        Assert.That(leader.Acknowledge(2).Select(append => append.To), Is.EqualTo(Members(2)));
    }

    [TestCase(0, true)]
    [TestCase(1, true)]
    [TestCase(2, false)]
    public void Follower_ThatAskedForARead_IsToldCommitsAtOnceForTwoTicks(int ticks, bool isTold)
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Core.TellsCommits = false;
        leader.Receive(leader.From(3, MessageKind.ReadIndex));
        leader.Tick(ticks);
        leader.Propose();

        Assert.That(leader.Acknowledge(2).Select(append => append.To), Is.EqualTo(isTold ? Members(3) : []));
        Assert.That(leader.Core.HasUntoldCommits, Is.True, "member 2 was not told");
    }

    [Test]
    public void CommitNotice_IsMarked_ButNoAppendThatNeedsAResponse()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        Assert.That(leader.Propose().Select(append => append.IsCommitNotice), Is.EqualTo([false, false]));
        Assert.That(leader.Acknowledge(2).Select(append => append.IsCommitNotice), Is.EqualTo([true, true]));

        // The response of member 3 is lost, so the leader asks again.
        Message question = leader.Tick(2, 3).Single(message => message.Kind == MessageKind.Append);
        Assert.That((question.To, question.IsCommitNotice), Is.EqualTo((Member(3), false)));

        leader.Core.ReportUnreachable(Member(2));
        Assert.That(leader.Run().Select(probe => probe.IsCommitNotice), Is.EqualTo([false]));
    }

    [TestCase(4, 4, false, TestName = "A commit notice is not answered")]
    [TestCase(1, 2, false, TestName = "A delayed commit notice is not answered")]
    [TestCase(5, 2, true, TestName = "A commit notice after a lost append is rejected")]
    public void CommitNotice_IsAnsweredOnlyIfRejected(int previous, int committed, bool isRejected)
    {
        ScriptedMember follower = ScriptedMember.Following();

        List<Message> responses = follower.Receive(follower.From(2, MessageKind.Append) with
        {
            Previous = Appends.Id(previous, 1),
            Commit = At(previous),
            IsCommitNotice = true,
        });

        Assert.That(responses.Select(response => response.Rejected), isRejected ? Is.EqualTo([true]) : Is.Empty);
        Assert.That(follower.Core.Committed, Is.EqualTo(At(committed)));
    }

    [Test]
    public void Point22_UncommittedBytes_HaveTheSameLimitAfterACommitAndInALaterTerm()
    {
        RaftOptions options = ScriptedMember.Defaults with { UncommittedBytesMax = 2 * EntryBytes };
        ScriptedMember leader = ScriptedMember.Leading(options: options);
        Assert.That(ProposeUntilRefused(leader), Is.EqualTo(3));
        leader.Acknowledge(2);
        Assert.That(ProposeUntilRefused(leader), Is.EqualTo(3));

        leader.Receive(leader.From(2, MessageKind.Heartbeat) with { Term = new Term(2) });
        leader.Win();
        leader.Acknowledge(2);
        Assert.That(ProposeUntilRefused(leader), Is.EqualTo(3));
    }

    [Test]
    public void Forwarded_WaitForTheHostUpToTheirLimit_AndOthersAreRefused()
    {
        RaftOptions options = ScriptedMember.Defaults with { ForwardedBytesMax = 2 * EntryBytes };
        ScriptedMember leader = ScriptedMember.Leading(options: options);
        Message forward = leader.From(2, MessageKind.Forward) with { Incarnation = 7, Entries = Entries(1, 1) };
        for (long number = 1; number <= 3; number++)
        {
            leader.Core.Step(forward with { Round = number });
        }

        Ready ready = leader.Core.TakeReady()!;
        Message refusal = ready.Messages.Single();
        Assert.That(ready.Forwarded.Select(proposal => proposal.Number), Is.EqualTo(new long[] { 1, 2 }));
        Assert.That((refusal.Kind, refusal.Round), Is.EqualTo((MessageKind.ForwardRefused, 3L)));
    }

    private static int ProposeUntilRefused(ScriptedMember leader)
    {
        int accepted = 0;
        while (accepted < 10 && leader.Core.Propose(leader.Core.Term, new byte[1], out _) == ProposalResult.Appended)
        {
            accepted++;
        }

        leader.Run();
        return accepted;
    }

    // Member 3 has acknowledged nothing, and entries 1 to 3 are compacted.
    private static ScriptedMember SendingASnapshot()
    {
        var leader = new ScriptedMember();
        leader.Win();
        leader.Propose();
        leader.Propose();
        leader.Acknowledge(2);
        leader.Core.CompactThrough(At(3));
        Message sent = leader.Receive(leader.From(3, MessageKind.HeartbeatResponse)).Single();
        Assert.That(sent.Kind, Is.EqualTo(MessageKind.Snapshot));
        return leader;
    }
}
