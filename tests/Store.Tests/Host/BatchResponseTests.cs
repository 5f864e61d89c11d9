using Keelson.Base.Codec;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Host;

/// <summary>On which thread callers go on when their batch was applied.</summary>
public sealed class BatchResponseTests
{
    [Test]
    public async Task Answer_OfCallersWhoOnlyAnswer_IsGivenHere([Values(1, 64)] int callers) =>
        Assert.That(await AreAnsweredHereAsync([.. Enumerable.Repeat(ContinuesOn.ApplyThread, callers)]), Is.True);

    [Test]
    public async Task Answer_OfOthers_LeavesThisThreadFree()
    {
        Assert.That(await AreAnsweredHereAsync([.. Enumerable.Repeat(ContinuesOn.ApplyThread, 65)]), Is.False);
        Assert.That(await AreAnsweredHereAsync(ContinuesOn.ApplyThread, ContinuesOn.BatchThread), Is.False);
        Assert.That(await AreAnsweredHereAsync(ContinuesOn.BatchThread), Is.False);
        Assert.That(await AreAnsweredHereAsync(ContinuesOn.OwnThread), Is.False);
    }

    [Test]
    public async Task Answer_ThatIsLarge_LeavesThisThreadFree()
    {
        var response = new ProtoBuffer();
        response.GetSpan(1 << 20);
        response.Advance(1 << 20);
        Assert.That(await Task.Run(() => AreAnsweredByApplyAsync([ContinuesOn.ApplyThread], response)), Is.False);
    }

    // Not in the test's own context, to which its code would return.
    private static Task<bool> AreAnsweredHereAsync(params ContinuesOn[] callers) =>
        Task.Run(() => AreAnsweredByApplyAsync(callers));

    private static async Task<bool> AreAnsweredByApplyAsync(ContinuesOn[] callers, ProtoBuffer? response = null)
    {
        var pool = new ProposalPool();
        var batch = new Batch(observer: null);
        List<Task<Thread>> threads = [];
        foreach (ContinuesOn continuesOn in callers)
        {
            Proposal proposal = pool.Rent();
            proposal.Begin(RequestKind.Put, new byte[8], response, continuesOn, ProposalTimeout.Unlimited);
            batch.Add(proposal);
            threads.Add(ThreadAfterAsync(proposal.Task));
        }

        // A thread of its own: the pool could otherwise use this one for the callers.
        var apply = new Thread(() => batch.Respond(EngineThreads.Instance, static _ => { }));
        apply.Start();
        Thread[] answered = await Task.WhenAll(threads);
        return Array.TrueForAll(answered, thread => thread == apply);
    }

    private static async Task<Thread> ThreadAfterAsync(ValueTask<RequestOutcome> outcome)
    {
        await outcome;
        return Thread.CurrentThread;
    }
}
