using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines;
using Keelson.StoreServer;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Serving;

/// <summary>Runs a master until it ends or a signal arrives, and returns the exit code.</summary>
internal static class MasterRunner
{
    public static async Task<int> RunAsync(ControlPlaneOptions options)
    {
        string directory = options.DataDirectory;
        if (File.Exists(Path.Combine(directory, "identity")))
        {
            await Console.Error.WriteLineAsync(
                $"{directory} is a store's own directory, as earlier versions had it; now it belongs into "
                + $"{directory}/store: mv {directory} {directory}.old && mkdir {directory} && "
                + $"mv {directory}.old {directory}/store");
            return ExitCode.Failure;
        }

        UnsetClock.PrepareCAs(directory, TimeProvider.System.GetUtcNow());
        using var process = new ProcessHost("StoreServer", options.Store.LogLevel);
        try
        {
            return await ServeAsync(options, process);
        }
        catch (OperationCanceledException) when (process.Signals.Received.IsCompleted)
        {
            return ExitCode.Success;
        }
        catch (StoreStartException exception) when (exception.HasLeftCluster)
        {
            // systemd treats an exit before this as a failure, and would restart it.
            process.NotifyReady();
            await ReportLeftAsync(options);
            return ExitCode.Success;
        }
        catch (StoreStartException)
        {
            string advice = options.HasJoined ? "" : "; --data-dir and --store-port choose another directory and port";
            return await process.ReportStoreFailureAsync("did not start", advice);
        }
    }

    private static async Task<int> ServeAsync(ControlPlaneOptions options, ProcessHost process)
    {
        await using var host =
            await MasterAdministration.StartMasterAsync(options, process.Context, process.Signals.Token);
        await Console.Out.WriteLineAsync(ReadyMessage.Of(host.Server, options, host.StoreAddresses));
        process.NotifyReady();
        Task<string> signal = process.Signals.Received;
        bool isSignaled = await Task.WhenAny(signal, host.Ended) == signal;
        if (!isSignaled && !host.HasLeftCluster)
        {
            return await process.ReportStoreFailureAsync("has failed");
        }

        // A removed master exits with success too, so that service managers do not restart it.
        await host.StopAsync(isSignaled ? await signal : StoreNode.RemovedReason);
        if (host.HasLeftCluster)
        {
            await ReportLeftAsync(options);
        }

        return ExitCode.Success;
    }

    private static Task ReportLeftAsync(ControlPlaneOptions options) =>
        Departure.ReportAsync("master", options.DataDirectory);
}
