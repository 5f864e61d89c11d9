namespace Keelson.Hosting;

/// <summary>Work that runs until it is disposed of.</summary>
internal sealed class BackgroundWork : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <param name="work">Returns without an exception when it is cancelled.</param>
    public BackgroundWork(Func<CancellationToken, Task> work) => _running = work(_stop.Token);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }
}
