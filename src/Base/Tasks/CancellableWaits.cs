namespace Keelson.Base.Tasks;

/// <summary>Ends the wait for a task that takes no token.</summary>
internal static class CancellableWaits
{
    /// <summary>
    /// Like <c>WaitAsync</c>, which goes through the thread pool if the task runs its continuations asynchronously.
    /// This stays on the caller's scheduler, which the simulator depends on.
    /// </summary>
    public static Task<T> UnlessCanceledAsync<T>(this Task<T> task, CancellationToken cancellationToken)
    {
        return RelayAsync(task).WaitAsync(cancellationToken);

        static async Task<T> RelayAsync(Task<T> source) => await source;
    }
}
