namespace Keelson.StoreServer.Membership;

/// <summary>Wakes one loop. A signal before the wait is remembered, and several count as one.</summary>
internal sealed class LoopSignal(TimeProvider time)
{
    private volatile TaskCompletionSource _set = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Any thread.</summary>
    public void Set() => _set.TrySetResult();

    /// <summary>Returns when the signal is set, the time is over or the loop is stopped.</summary>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken stopping)
    {
        using (var deadline = new Deadline(timeout, time, stopping))
        using (deadline.Token.Register(Set))
        {
            await _set.Task;
        }

        Interlocked.Exchange(ref _set, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
