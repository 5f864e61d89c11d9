using System.CommandLine;
using System.Security.Cryptography;
using Keelson.Base;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Tools;
using Keelson.Client;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Commands;

/// <summary>Runs a command that is a client of an API server until a signal arrives.</summary>
internal static class ClusterRunner
{
    /// <param name="name">Of the command, for its log.</param>
    /// <param name="options">Where to work.</param>
    /// <param name="flags">The values.</param>
    /// <param name="work">
    /// Ends when it is cancelled. It begins again if it fails for lack of an API server or a container runtime.
    /// </param>
    /// <param name="prepare">Comes before the kubeconfig is read.</param>
    public static async Task<int> RunAsync(
        string name,
        ClusterOptions options,
        ParseResult flags,
        Func<ClusterSession, CancellationToken, Task> work,
        Func<ClientOptions, CancellationToken, Task>? prepare = null)
    {
        var signals = new StopSignals();
        using var heap = new HeapTrimmer();
        await using var output = LogTargets.Open(["stderr"], null, TimeProvider.System);
        using var logger = new JsonLineLogger(output, options.LogLevelOf(flags), name, TimeProvider.System);
        try
        {
            ClientOptions access = options.Read(flags, logger);
            ApiClient? client = prepare is null ? options.Connect(access) : null;
            await Console.Out.WriteLineAsync("started; Ctrl+C stops it");
            logger.LogWarnings(Systemd.NotifyReady());
            await (prepare?.Invoke(access, signals.Token) ?? Task.CompletedTask);
            await WorkAsync(client ?? options.Connect(access), access, work, signals.Token);
            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (signals.Received.IsCompleted)
        {
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync($"stopped: {exception.Message}");
            return ExitCode.Failure;
        }
    }

    private static async Task WorkAsync(
        ApiClient client,
        ClientOptions access,
        Func<ClusterSession, CancellationToken, Task> work,
        CancellationToken stop)
    {
        string logged = "";
        while (true)
        {
            try
            {
                await using var session = new ClusterSession(client, access);
                await work(session, stop);
                return;
            }
            catch (Exception exception) when (exception is RuntimeException || ApiException.IsTransient(exception))
            {
                if (logged != exception.Message)
                {
                    logged = exception.Message;
                    await Console.Out.WriteLineAsync(
                        $"waiting for {(exception is RuntimeException ? "the runtime" : "an API server")}: {logged}");
                }
            }

            await Task.Delay(RetryDelays.UntilOthersAct, stop);
        }
    }
}
