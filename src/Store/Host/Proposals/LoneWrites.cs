using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Lets a caller that awaits one write after the other perform them within its calls. Queuing the commit step wakes a
/// second thread of the pool, which then only spins, and the caller's async methods must all be suspended and resumed.
/// </summary>
/// <remarks>
/// A caller that starts many writes before it awaits them needs one sync for all, but its first write looks like a lone
/// one. So only the continuation of an earlier write qualifies, after a run of lone writes. And one write of each such
/// run is still queued: if the caller does not await that one, its next write finds company and ends the run.
/// </remarks>
internal sealed class LoneWrites(IEngineThreads threads)
{
    /// <summary>The length of a run. A burst of writes takes fewer additional syncs than this.</summary>
    public const int RunLength = 16;

    /// <summary>Callers race for it only if they are not alone.</summary>
    private long _count;

    /// <summary>Runs the commit loop's step for a queued write, or has it run soon.</summary>
    /// <param name="isAlone">Whether no other write is waiting or in flight.</param>
    /// <param name="wakes">Whether the commit loop wants to be woken.</param>
    public void Start(Proposal proposal, ILoop commit, bool isAlone, bool wakes)
    {
        long count = _count = isAlone && NextOnThread.IsRunning ? _count + 1 : 0;
        if (!wakes)
        {
            return;
        }

        // A thread that waits for the disk cannot notice a cancellation.
        if (count < RunLength || count % RunLength == 0 || !proposal.WaitsForever)
        {
            commit.StepSoon();
            return;
        }

        NextOnThread.Expect();
        commit.StepInline();
        IThreadPoolWorkItem? next = NextOnThread.Take();
        if (next == proposal)
        {
            // Nobody awaits it yet, so this runs no code of the caller.
            proposal.Execute();
        }
        else if (next is not null)
        {
            threads.QueueNext(next);
        }
    }
}
