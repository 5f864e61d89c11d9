using Keelson.Base.Tasks;

namespace Keelson.Hosting;

/// <summary>Work that runs until it is disposed of.</summary>
internal sealed class BackgroundWork : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <param name="work">Returns without an exception when it is cancelled.</param>
    public BackgroundWork(Func<CancellationToken, Task> work) => _running = work(_stop.Token);

    /// <summary>Cancels the other loops when one ends, and ends as that one did.</summary>
    public static async Task RunUntilFirstEndsAsync(Func<CancellationToken, Task[]> start, CancellationToken stop)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] loops = start(linked.Token);
        Task first = await Task.WhenAny(loops);
        await linked.CancelAsync();
        // The other loops fail only because they were cancelled.
        await Task.WhenAll(loops).IgnoreFailure();
        await first;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }
}
