using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Runtime;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Repeats the start of a master's part until what it needs is back, while the other parts serve.</summary>
internal sealed class StartRetries(ILogger logger, TimeProvider time, CancellationToken stop)
{
    private readonly TaskCompletionSource _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a part has to wait, so that the master should report ready without it.</summary>
    public Task Waiting => _waiting.Task;

    /// <summary>Otherwise a lasting error ends the start: it is probably a mistake, and somebody is watching.</summary>
    public required bool HasRunBefore { get; init; }

    /// <param name="part">What is started, for the log.</param>
    /// <param name="start">Leaves nothing behind if it fails.</param>
    public async Task RunAsync(string part, Func<Task> start)
    {
        string logged = "";
        TimeSpan delay = default;
        while (true)
        {
            try
            {
                await start();
                logger.Recovered(nameof(MasterLogMessages.StartDelayed), part);
                return;
            }
            catch (Exception exception) when (ShouldRetry(exception))
            {
                if (logged != exception.Message)
                {
                    logger.StartDelayed(part, exception.Message);
                }

                (logged, delay) = (exception.Message, RetryDelays.Growing.After(delay));
                _waiting.TrySetResult();
            }

            await Task.Delay(delay, time, stop);
        }
    }

    private bool ShouldRetry(Exception exception) => exception is not OperationCanceledException
        && (exception is RuntimeException or ApiException { Code: >= 500 } || HasRunBefore || Waiting.IsCompleted);
}
