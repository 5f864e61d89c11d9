using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Host;

/// <summary>The commit loop is woken once for what it waits for, and not for every proposal.</summary>
public sealed class ProposalQueueTests
{
    private readonly ProposalPool _pool = new();

    [Test]
    public void TryAdd_WakesOnce_UntilTheLoopSleepsAgain()
    {
        var queue = new ProposalQueue(waitingBytesMax: 1000);
        Assert.That(queue.WakeFrom(0), Is.True, "the queue is empty, so the loop sleeps");
        Assert.That(AddAndReportWake(queue, bytes: 10), Is.True);
        Assert.That(AddAndReportWake(queue, bytes: 10), Is.True, "the first caller may still be busy");
        queue.TryFill(new Batch(observer: null));
        Assert.That(AddAndReportWake(queue, bytes: 10), Is.False, "the loop is awake already");
        Assert.That(queue.WakeFrom(0), Is.False, "a request waits, so the loop does not sleep");
    }

    [Test]
    public void TryAdd_WakesWhenEnoughWaits()
    {
        var queue = new ProposalQueue(waitingBytesMax: 1000);
        Assert.That(queue.WakeFrom(100), Is.True);
        Assert.That(AddAndReportWake(queue, bytes: 60), Is.False);
        Assert.That(queue.WakeFrom(100), Is.True, "fewer bytes wait than required");
        Assert.That(AddAndReportWake(queue, bytes: 40), Is.True);
        Assert.That(queue.WakeFrom(100), Is.False);
        Assert.That(queue.WakeFrom(long.MaxValue), Is.True, "no batch may be proposed, however many requests wait");
        Assert.That(AddAndReportWake(queue, bytes: 500), Is.False);
    }

    [Test]
    public void TryAdd_WakesForARequestWithoutBytes()
    {
        var queue = new ProposalQueue(waitingBytesMax: 1000);
        Assert.That(queue.WakeFrom(0), Is.True);
        Assert.That(
            AddAndReportWake(queue, bytes: 0), Is.True, "a compaction at revision 0 is encoded as an empty message");
        Assert.That(queue.WakeFrom(0), Is.False);
    }

    /// <summary>A sweep may run after a proposal has begun and before it is in the queue.</summary>
    [Test]
    public void TryFill_CallerGoneBeforeItWasQueued_SkipsIt()
    {
        var queue = new ProposalQueue(waitingBytesMax: 1000);
        Proposal gone = Begin(bytes: 10, Gone);
        Assert.That(_pool.Abandon(nowMilliseconds: 0), Is.True);
        Assert.That(queue.TryAdd(gone, out _), Is.EqualTo(StoreError.None));
        Proposal patient = Begin(bytes: 20, ProposalTimeout.Unlimited);
        queue.TryAdd(patient, out _);
        var batch = new Batch(observer: null);
        Assert.Multiple(() =>
        {
            Assert.That(queue.TryFill(batch), Is.True);
            Assert.That(batch.Proposals, Is.EqualTo(new[] { patient }));
            Assert.That(queue.WaitingBytes, Is.Zero);
        });
    }

    [Test]
    public void TryFill_OnlyAbandonedProposals_MakesNoBatch()
    {
        var queue = new ProposalQueue(waitingBytesMax: 1000);
        Proposal gone = Begin(bytes: 10, Gone);
        queue.TryAdd(gone, out _);
        _pool.Abandon(nowMilliseconds: 0);
        Assert.That(queue.TryFill(new Batch(observer: null)), Is.False);
    }

    /// <summary>While no batches are taken, only the sweep removes abandoned proposals from the queue.</summary>
    [Test]
    public void Abandon_QueueFullOfAbandonedProposals_MakesRoom()
    {
        var queue = new ProposalQueue(waitingBytesMax: 100);
        queue.TryAdd(Begin(bytes: 60, Gone), out _);
        queue.TryAdd(Begin(bytes: 40, ProposalTimeout.Unlimited), out _);
        Proposal next = Begin(bytes: 60, ProposalTimeout.Unlimited);
        Assert.That(queue.TryAdd(next, out _), Is.EqualTo(StoreError.TooManyRequests));
        queue.Abandon(_pool, nowMilliseconds: 0);
        Assert.Multiple(() =>
        {
            Assert.That(queue.WaitingBytes, Is.EqualTo(40));
            Assert.That(queue.TryAdd(next, out _), Is.EqualTo(StoreError.None));
        });
    }

    private static ProposalTimeout Gone => new(ProposalTimeout.Forever, new CancellationToken(canceled: true));

    private Proposal Begin(int bytes, ProposalTimeout timeout)
    {
        Proposal proposal = _pool.Rent();
        proposal.Begin(RequestKind.Put, new byte[bytes], null, ContinuesOn.OwnThread, timeout);
        return proposal;
    }

    private bool AddAndReportWake(ProposalQueue queue, int bytes)
    {
        Proposal proposal = Begin(bytes, ProposalTimeout.Unlimited);
        Assert.That(queue.TryAdd(proposal, out bool wakes), Is.EqualTo(StoreError.None));
        return wakes;
    }
}
