namespace Keelson.Bench.Scale.Clients;

/// <summary>The background tasks of a run. The first that fails ends the run, and so does the deadline.</summary>
internal sealed class RunScope(TimeSpan deadline) : IAsyncDisposable
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stop = new(deadline);
    private readonly Counter _tasks = new();
    private Exception? _error;

    public CancellationToken Stop => _stop.Token;

    public Exception? Error => _error;

    public void Start(Func<Task> work) => _ = RunAsync(work);

    public async Task WaitUntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(PollPeriod, Stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        while (_tasks.Value > 0)
        {
            await Task.Delay(PollPeriod);
        }

        _stop.Dispose();
    }

    private async Task RunAsync(Func<Task> work)
    {
        _tasks.Add();
        try
        {
            await Task.Yield();
            await work();
        }
        catch (Exception error)
        {
            if (error is not OperationCanceledException && !_stop.IsCancellationRequested)
            {
                Interlocked.CompareExchange(ref _error, error, null);
                await _stop.CancelAsync();
            }
        }
        finally
        {
            _tasks.Add(-1);
        }
    }
}
