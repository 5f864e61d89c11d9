namespace Keelson.Base.Tasks;

/// <summary>
/// Lets callers share one run of some work. A disk that hangs then holds one thread, however often it is asked.
/// </summary>
/// <param name="ageMax">How long after its start the result of a finished run is still given.</param>
internal sealed class SharedWork<T>(Func<Task<T>> work, TimeSpan ageMax, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task<T>? _run;
    private long _startedAt;

    /// <summary>The latest run, without starting one.</summary>
    public Task Latest => Volatile.Read(ref _run) ?? Task.CompletedTask;

    public Task<T> GetAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (_run is null || (_run.IsCompleted && time.GetElapsedTime(_startedAt) >= ageMax))
            {
                (_run, _startedAt) = (Task.Run(work, CancellationToken.None), time.GetTimestamp());
            }

            return _run.WaitAsync(cancellation);
        }
    }
}
