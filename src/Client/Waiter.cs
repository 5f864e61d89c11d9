namespace Keelson.Client;

/// <summary>
/// One task that waits for a result from others. Unlike <see cref="Task.WaitAsync(CancellationToken)"/> it resumes on
/// the scheduler that it waited on and never passes through the thread pool, so that a simulator stays deterministic.
/// </summary>
internal sealed class Waiter<TResult>()
    : TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    /// <exception cref="OperationCanceledException">The wait was given up before there was a result.</exception>
    public async Task<TResult> WaitAsync(CancellationToken cancellation)
    {
        await using CancellationTokenRegistration registration =
            cancellation.Register(() => TrySetCanceled(cancellation));
        return await Task;
    }

    /// <summary>Waits for a limited time, and then takes another result.</summary>
    /// <param name="otherwise">The result if none comes in time.</param>
    /// <param name="timeout">How long to wait for one.</param>
    /// <inheritdoc cref="WaitAsync(CancellationToken)" path="/exception"/>
    public async Task<TResult> WaitAsync(
        TResult otherwise, TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        await using ITimer timer = time.CreateTimer(
            _ => TrySetResult(otherwise), null, timeout, Timeout.InfiniteTimeSpan);
        return await WaitAsync(cancellation);
    }
}
