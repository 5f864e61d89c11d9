using Keelson.Raft.Replication;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>The flow control towards one follower.</summary>
public sealed class ProgressTests
{
    [TestCase(2, 1000)]
    [TestCase(1000, 20)]
    public void Point22_Window_IsFullAtEitherLimit_UntilAnAppendIsAcknowledged(int messagesMax, long bytesMax)
    {
        var window = new InFlight(messagesMax, bytesMax);
        window.Add(At(1), bytes: 10);
        Assert.That(window.IsFull, Is.False);
        window.Add(At(2), bytes: 10);
        Assert.That(window.IsFull, Is.True);
        window.FreeThrough(At(1));
        Assert.That(window.IsFull, Is.False);
    }

    [Test]
    public void Window_HoweverSmall_HasRoomForOneAppend() => Assert.That(new InFlight(0, 0).IsFull, Is.False);

    [Test]
    public void Appends_LostWithAConnection_NoLongerFillTheWindow()
    {
        Progress progress = Replicating(messagesMax: 1);
        progress.Sent(At(4), bytes: 1);
        Assert.That(progress.IsPaused, Is.True);
        progress.BecomeProbe();
        progress.BecomeReplicate();
        Assert.That(progress.IsPaused, Is.False);
    }

    [Test]
    public void Appends_CountAsStalled_AfterAWholeIntervalWithoutAnAcknowledgement()
    {
        Progress progress = Replicating();
        Assert.That(progress.CheckStalled(), Is.False, "nothing is in flight");
        progress.Sent(At(4), bytes: 1);
        Assert.That(progress.CheckStalled(), Is.False, "the append was only just sent");
        progress.Sent(At(5), bytes: 1);
        Assert.That(progress.CheckStalled(), Is.True, "a later append does not excuse the first");
        progress.Accept(At(4));
        Assert.That(progress.CheckStalled(), Is.False, "the follower advances");
        progress.Accept(At(5));
        progress.Sent(At(6), bytes: 1);
        Assert.That(progress.CheckStalled(), Is.False, "the follower had caught up");
    }

    [Test]
    public void Acknowledgement_EndsTheProbe_AndIsNewsOnlyOnce([Values(9, 12)] long index)
    {
        Progress progress = Probing();
        progress.Sent(At(9), bytes: 1);
        Assert.That(progress.Accept(At(index)), Is.True);
        Assert.That((progress.Next, progress.IsPaused), Is.EqualTo((At(index + 1), false)));
        Assert.That(progress.Accept(At(index)), Is.False);
    }

    [TestCase(3, ProgressState.Replicate)]
    [TestCase(4, ProgressState.Probe)]
    public void Rejection_OfAnAcknowledgedEntry_IsOutdated(long rejected, ProgressState state)
    {
        Progress progress = Replicating();
        progress.Reject(At(rejected), hint: At(1));
        Assert.That(progress.State, Is.EqualTo(state));
    }

    [TestCase(8, 5, 6)]
    [TestCase(8, 20, 8)]
    [TestCase(8, 1, 4)]
    [TestCase(7, 5, 9)]
    public void Rejection_OfTheLatestProbe_MovesBack_ButNotToAcknowledgedEntries(long rejected, long hint, long next)
    {
        Progress progress = Probing();
        progress.Reject(At(rejected), At(hint));
        Assert.That(progress.Next, Is.EqualTo(At(next)));
    }

    [TestCase(7, 8)]
    [TestCase(2, 4)]
    public void Snapshot_PausesAppends_WhichResumeAfterWhatTheFollowerThenHolds(long snapshot, long next)
    {
        Progress progress = Probing();
        progress.BecomeSnapshot(At(snapshot));
        Assert.That(progress.IsPaused, Is.True);
        progress.BecomeProbe();
        Assert.That(progress.Next, Is.EqualTo(At(next)));
    }

    // The follower has acknowledged entry 3, and the next probe follows entry 8.
    private static Progress Probing(int messagesMax = 10)
    {
        var progress = new Progress(Member(2), At(9), messagesMax, bytesMax: 1000);
        progress.Accept(At(3));
        return progress;
    }

    private static Progress Replicating(int messagesMax = 10)
    {
        Progress progress = Probing(messagesMax);
        progress.BecomeReplicate();
        return progress;
    }
}
