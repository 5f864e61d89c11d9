using System.CommandLine;
using System.Security.Cryptography;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Client;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Machines;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson up</c>: runs a master, and a node, in one process.</summary>
internal static class UpCommand
{
    public static Command Create()
    {
        var command = new Command("up", "Start a Kubernetes cluster in one process");
        UpFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags));
        return command.WithExamples("""
            # Start a cluster with three simulated nodes
            keelson up

            # Run real containers, and let other machines join
            keelson up --container-runtime-endpoint /run/containerd/containerd.sock --bind-address 0.0.0.0
            """);
    }

    private static async Task<int> RunAsync(ParseResult flags)
    {
        try
        {
            return await RunAsync(flags, UpFlags.Read(flags));
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or RuntimeException or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync(StartFailure.Describe(exception, "--api-port chooses another port"));
            return ExitCode.Failure;
        }
    }

    private static async Task<int> RunAsync(ParseResult flags, ControlPlaneOptions options)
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

        if (UpFlags.Validate(flags, options) is { } error)
        {
            await Console.Error.WriteLineAsync(error);
            return ExitCode.Usage;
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
            await Console.Error.WriteLineAsync($"did not start: see the reason above{advice}");
            return ExitCode.Failure;
        }
    }

    private static async Task<int> ServeAsync(ControlPlaneOptions options, ProcessHost process)
    {
        await using var host = await ControlPlaneHost.StartAsync(options, process.Context, process.Signals.Token);
        await Console.Out.WriteLineAsync(ReadyMessage.Of(host.Server, options, host.StoreAddresses));
        process.NotifyReady();
        Task<string> signal = process.Signals.Received;
        bool isSignaled = await Task.WhenAny(signal, host.Ended) == signal;
        if (!isSignaled && !host.HasLeftCluster)
        {
            return ExitCode.Failure;
        }

        // A removed master exits with success too, so that service managers do not restart it.
        await host.StopAsync(isSignaled ? await signal : StoreNode.RemovedReason);
        await (host.HasLeftCluster ? ReportLeftAsync(options) : Task.CompletedTask);
        return ExitCode.Success;
    }

    private static Task ReportLeftAsync(ControlPlaneOptions options) => Console.Error.WriteLineAsync(
        "this master has left its cluster; "
        + $"`keelson leave --force --data-dir {options.DataDirectory}` removes its keys");
}
