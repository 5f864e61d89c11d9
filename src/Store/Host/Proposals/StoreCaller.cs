using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Proposals;

/// <summary>How the caller of a method of the embedding API waits for its result.</summary>
/// <param name="Waits">Whether the call blocks its thread, and therefore awaits nothing.</param>
internal readonly record struct StoreCaller(CancellationToken Cancellation, bool Waits = false)
{
    public static StoreCaller Waiting => new(default, Waits: true);

    public ContinuesOn ContinuesOn => Waits ? ContinuesOn.WaitingThread : ContinuesOn.OwnThread;

    /// <summary>
    /// Await it at the start of a call: see <see cref="CallerThread.LeaveAsync"/>. A blocking call stays on its thread.
    /// </summary>
    public CallerThread.Leaving LeaveAsync() =>
        Waits ? new CallerThread.Leaving(stays: true) : CallerThread.LeaveAsync();

    /// <summary>Waits for work that others share, and that goes on if this caller cancels.</summary>
    public ValueTask<T> FollowAsync<T>(ValueTask<T> work) =>
        Waits ? new(CallerThread.Wait(work)) : new(work.AsTask().WaitAsync(Cancellation));
}
