using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Order;

/// <summary>The apply loop's connections to the rest of the engine.</summary>
/// <param name="Pages">For reading the trees.</param>
/// <param name="Published">Called with each new state, before its callers are completed.</param>
/// <param name="CommitIsAwaited">
/// Wakes the commit loop: a lease expires earlier than it expects, or there is capacity for more batches.
/// </param>
/// <param name="OldestReader">The oldest revision pinned by a backup or another long read; trimming keeps it.</param>
internal sealed record ApplyEvents(
    PageStore Pages, Action<StoreState> Published, Action CommitIsAwaited, Func<long> OldestReader)
{
    /// <summary>False while other members' batches must wait for a checkpoint, which is due or being written.</summary>
    public Func<bool> MayApply { get; init; } = static () => true;

    /// <summary>False while so many pages are dirty that trimming waits for a checkpoint.</summary>
    public Func<bool> MayTrim { get; init; } = static () => true;

    /// <summary>False while a large deletion waits until what it has written is spilled to disk.</summary>
    public Func<bool> MayDelete { get; init; } = static () => true;

    /// <summary>Whether maintenance needs a state even though a large deletion is partly written.</summary>
    public Func<bool> IsSpillDue { get; init; } = static () => false;

    /// <summary>
    /// Reads the missing part of a response and then completes its caller. Called before anything is trimmed.
    /// </summary>
    public required Action<Proposal, LateResponse> CompleteLate { get; init; }

    /// <summary>Runs the callers' continuations.</summary>
    public IEngineThreads Threads { get; init; } = EngineThreads.Instance;

    /// <summary>Notified of durations; optional.</summary>
    public IStoreObserver? Observer { get; init; }
}
