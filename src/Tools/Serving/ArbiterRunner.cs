using Keelson.Hosting;
using Keelson.Machines;
using Keelson.StoreServer;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Serving;

/// <summary>Runs an arbiter until it ends or a signal arrives, and returns the exit code.</summary>
internal static class ArbiterRunner
{
    public static async Task<int> RunAsync(ArbiterOptions options)
    {
        using var heap = new EarlyCollector();
        using var process = new ProcessHost("StoreServer", options.Store.LogLevel);
        try
        {
            return await ServeAsync(options, process);
        }
        catch (OperationCanceledException) when (process.Signals.Received.IsCompleted)
        {
            return ExitCode.Success;
        }
        catch (StoreStartException)
        {
            return await process.ReportStoreFailureAsync("did not start");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(StartFailure.Describe(exception, "--peer-port chooses another port"));
            return ExitCode.Failure;
        }
    }

    private static async Task<int> ServeAsync(ArbiterOptions options, ProcessHost process)
    {
        await using var host = await ArbiterHost.StartAsync(options, process.Context, process.Signals.Token);
        StoreNode store = host.Store;
        if (!store.Removed.IsCompleted)
        {
            await Console.Out.WriteLineAsync(
                $"ready\nThe arbiter {options.Store.Name} runs at {options.Address}. Ctrl+C stops it.");
        }

        // A removed arbiter reports ready and exits with success too, so that systemd does not restart it.
        process.NotifyReady();
        Task<string> signal = process.Signals.Received;
        if (await Task.WhenAny(signal, store.Removed, store.Failed) == store.Failed)
        {
            return await process.ReportStoreFailureAsync("has failed");
        }

        await host.StopAsync(signal.IsCompleted ? await signal : StoreNode.RemovedReason);
        if (store.Removed.IsCompleted)
        {
            await Departure.ReportAsync("arbiter", options.DataDirectory);
        }

        return ExitCode.Success;
    }
}
