using System.Threading.Channels;
using Keelson.ApiServer.Requests;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>Does a piece of work whenever it is woken, and retries with backoff until it is done.</summary>
internal sealed class WakeLoop(TimeProvider time, ILogger logger, LoopMetrics metrics)
{
    /// <summary>Has the timestamp of the first call that the work has not yet followed.</summary>
    private readonly Channel<long> _wake = Channel.CreateBounded<long>(1);

    /// <summary>Returns at once. Several calls during the work repeat it once.</summary>
    public void Wake()
    {
        if (_wake.Writer.TryWrite(time.GetTimestamp()))
        {
            metrics.Added();
        }
    }

    /// <param name="work">False if something is left to do.</param>
    public async Task RunAsync(Func<CancellationToken, Task<bool>> work, CancellationToken stop)
    {
        await using ITimer timer =
            time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        TimeSpan delay = RetryDelays.Growing.First;
        try
        {
            // ReadAllAsync would continue on the thread pool, outside the control of a simulation.
            while (true)
            {
                metrics.Taken(time.GetElapsedTime(await _wake.Reader.ReadAsync(stop)));
                long began = time.GetTimestamp();
                bool isDone = await TryAsync(work, stop);
                metrics.Done(time.GetElapsedTime(began));
                timer.Change(isDone ? Timeout.InfiniteTimeSpan : delay, Timeout.InfiniteTimeSpan);
                delay = isDone ? RetryDelays.Growing.First : RetryDelays.Growing.After(delay);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The server is stopping.
        }
    }

    /// <summary>A bug that one definition triggers must not stop the work for all others.</summary>
    private async Task<bool> TryAsync(Func<CancellationToken, Task<bool>> work, CancellationToken stop)
    {
        try
        {
            return await work(stop);
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            logger.DefinitionsFailed(exception);
            return false;
        }
    }
}
