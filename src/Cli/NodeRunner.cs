using Keelson.Base;
using Keelson.StoreServer;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;

namespace Keelson.Cli;

/// <summary>Runs a store node until it fails or a signal arrives, and returns the exit code.</summary>
internal static class NodeRunner
{
    /// <param name="serve">The node's options; their warnings are logged.</param>
    /// <param name="start">
    /// Called once clients are served. Starts what runs beside the store and is stopped before it; may be null.
    /// </param>
    /// <param name="opened">Called with the node before that, even if it is no longer a member; may be null.</param>
    /// <exception cref="IOException">A log file cannot be written.</exception>
    public static async Task<int> RunAsync(
        OptionsReading.Serve serve,
        Func<StoreNode, JsonLineLogger, Task<IAsyncDisposable>>? start = null,
        Action<StoreNode>? opened = null)
    {
        var signals = new StopSignals();
        using var heap = new HeapTrimmer();
        await using var output = LogTargets.Open(
            serve.Options.LogOutputs,
            serve.Options.HasLogRotation ? serve.Options.LogRotationJson : null,
            TimeProvider.System);
        using var logger = new JsonLineLogger(output, serve.Options.LogLevel, "StoreServer", TimeProvider.System)
        {
            IsConsole = serve.Options.LogFormat == "console",
        };
        logger.LogWarnings(serve.Warnings);
        StoreNode? node = await StoreNode.StartAsync(serve.Options, logger, signals.Token);
        if (node is null)
        {
            return signals.Received.IsCompleted ? ExitCode.Success : ExitCode.Failure;
        }

        await using (node)
        {
            opened?.Invoke(node);
            IAsyncDisposable? beside = null;
            if (!node.Removed.IsCompleted)
            {
                beside = start is null ? null : await start(node, logger);
            }

            // Even a removed member reports ready: systemd treats an earlier exit as a failure, and restarts it.
            logger.LogWarnings(Systemd.NotifyReady());

            Task first = await Task.WhenAny(signals.Received, node.Failed, node.Removed);
            if (first == node.Removed)
            {
                // Stop it first: it can no longer answer, and every call from the other parts would time out.
                await node.StopAsync(StoreNode.RemovedReason);
            }

            Task disposing = beside?.DisposeAsync().AsTask() ?? Task.CompletedTask;
            if (first == signals.Received)
            {
                await WaitWhileServingAsync(node, disposing);
                await node.StopAsync(await signals.Received);
            }

            await disposing;

            // A removed member exits with success, as etcd's does, so that service managers do not restart it.
            return first == node.Failed ? ExitCode.Failure : ExitCode.Success;
        }
    }

    /// <summary>Without a majority, each last call of the other parts would only wait for its timeout.</summary>
    private static async Task WaitWhileServingAsync(StoreNode node, Task work)
    {
        while (!work.IsCompleted && !node.LacksMajority)
        {
            await Task.WhenAny(work, Task.Delay(RetryDelays.UntilReady));
        }
    }
}
