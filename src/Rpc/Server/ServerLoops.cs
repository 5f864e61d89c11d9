using Microsoft.Extensions.Logging;

namespace Keelson.Rpc.Server;

/// <summary>
/// Runs a server's background loops, which nobody awaits before it stops. One that fails is logged and started again.
/// </summary>
public sealed partial class ServerLoops(TimeProvider time, ILogger logger, CancellationToken stop)
{
    /// <summary>Completes when the loop returns, or is stopped.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> loop)
    {
        TimeSpan delay = TimeSpan.Zero;
        while (await FailsAsync(loop, delay))
        {
            delay = RetryDelays.Growing.After(delay);
        }
    }

    [LoggerMessage(1201, LogLevel.Error, "background work failed unexpectedly; starting it again")]
    private static partial void LoopFailed(ILogger logger, Exception exception);

    private async Task<bool> FailsAsync(Func<CancellationToken, Task> loop, TimeSpan delay)
    {
        try
        {
            if (delay > TimeSpan.Zero)
            {
                await Task.Delay(delay, time, stop);
            }

            await loop(stop);
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            LoopFailed(logger, exception);
            return true;
        }
        catch (OperationCanceledException)
        {
            // The server is stopping.
        }

        return false;
    }
}
