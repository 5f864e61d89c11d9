using Keelson.Base;
using Microsoft.Extensions.Logging;

namespace Keelson.Client;

/// <summary>
/// Runs loops that nobody awaits before the program stops. One that fails by a bug is logged and started again, since a
/// node or a master that silently lacks one looks healthy.
/// </summary>
internal sealed class BackgroundLoops(TimeProvider time, ILogger logger, CancellationToken stop)
{
    /// <summary>Completes when the loop returns, or is stopped.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            while (!await TryRunAsync(loop))
            {
                await Task.Delay(RetryDelays.AfterLastingFailure, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The requested cancellation.
        }
    }

    private async Task<bool> TryRunAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(stop);
            return true;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            logger.LoopFailed(exception);
            return false;
        }
    }
}
