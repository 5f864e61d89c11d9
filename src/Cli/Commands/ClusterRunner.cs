using System.Security.Cryptography;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Hosting;
using Keelson.Hosting.Clients;
using Keelson.NodeAgent.Nodes;

namespace Keelson.Cli.Commands;

/// <summary>Runs a command that is a client of an API server until a signal arrives.</summary>
internal static class ClusterRunner
{
    /// <param name="name">The command's name, for its log.</param>
    /// <param name="work">
    /// Ends when it is cancelled. It begins again if it fails for lack of an API server or a container runtime.
    /// </param>
    public static Task<int> RunAsync(
        string name, KubeconfigFlags options, ParseResult flags, Func<ClusterSession, CancellationToken, Task> work) =>
        RunHostAsync(name, options, flags, (access, context) =>
        {
            ApiClient client = options.Connect(access);
            return stop => ClusterSession.RunAsync(client, access, context.Output, work, stop);
        });

    /// <param name="prepare">Checks the configuration, and returns the work.</param>
    public static async Task<int> RunHostAsync(
        string name,
        KubeconfigFlags options,
        ParseResult flags,
        Func<ClientOptions, HostContext, Func<CancellationToken, Task>> prepare)
    {
        using var process = new ProcessHost(name, options.LogLevelOf(flags));
        try
        {
            Func<CancellationToken, Task> work = prepare(options.Read(flags, process.Logger), process.Context);
            await Console.Out.WriteLineAsync("started; Ctrl+C stops it");
            process.NotifyReady();
            await work(process.Signals.Token);
            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (process.Signals.Received.IsCompleted)
        {
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is NodeCopyException or NodeNameRefusedException)
        {
            // systemd does not restart the service after this code.
            await Console.Error.WriteLineAsync($"stopped: {exception.Message}");
            return ExitCode.Usage;
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync($"stopped: {DeniedAccess.Describe(exception)}");
            return ExitCode.Failure;
        }
    }
}
