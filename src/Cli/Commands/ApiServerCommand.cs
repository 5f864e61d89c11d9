using System.CommandLine;
using System.Security.Cryptography;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.Tools;
using Keelson.Etcd.Client;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson apiserver</c>: the API server alone, over a remote store.</summary>
internal static class ApiServerCommand
{
    /// <summary>
    /// A member without a leader refuses these calls instead of letting them wait, and the client tries the next member
    /// (etcd 3.5, client/v3: WithRequireLeader).
    /// </summary>
    private static readonly EtcdCallOptions StoreCalls = new()
    {
        Metadata = [new("hasleader", "true")],
        Timeout = TimeSpan.FromSeconds(30),
    };

    public static Command Create()
    {
        var command = new Command("apiserver", "The API server alone, over etcd or keelson store.");
        ApiServerFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult flags)
    {
        var signals = new StopSignals();
        using var heap = new HeapTrimmer();
        await using var output = LogTargets.Open(["stderr"], null, TimeProvider.System);
        using var logger =
            new JsonLineLogger(output, ApiServerFlags.ReadLevel(flags), "ApiServer", TimeProvider.System);
        try
        {
            using var channel = new EtcdChannel(ApiServerFlags.ReadStore(flags));
            using var certificates = new CertificateFiles(ApiServerFlags.ReadDirectory(flags), TimeProvider.System);
            if (!await new StoreWait(channel, ApiServerFlags.ReadServers(flags)).RunAsync(signals.Received))
            {
                return ExitCode.Success;
            }

            Task<ApiServerNode> starting = ApiServerNode.StartAsync(
                ApiServerFlags.ReadOptions(flags, certificates), new EtcdClient(channel, StoreCalls), logger);
            if (await Task.WhenAny(starting, signals.Received) != starting)
            {
                // The server has not started, so there is nothing to stop in order; a silent store would only delay the
                // exit.
                return ExitCode.Success;
            }

            await using ApiServerNode server = await starting;
            await WelcomeAsync(server, flags);
            logger.LogWarnings(Systemd.SayReady());
            await signals.Received;
            await server.StopAsync();
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or CryptographicException)
        {
            await Console.Error.WriteLineAsync(
                StartFailure.Describe(exception, "--bind-address and --secure-port choose another address"));
            return ExitCode.Failure;
        }
    }

    private static Task WelcomeAsync(ApiServerNode server, ParseResult flags) => Console.Out.WriteLineAsync(
        $"""
        ready
          API server  {server.Address}
          store       {ApiServerFlags.ReadServers(flags)}
          data        {ApiServerFlags.ReadDirectory(flags)}

        To use it from another terminal:
          export KUBECONFIG={server.KubeconfigPath}
          kubectl get namespaces

        Ctrl+C stops it; what it serves stays in the store.
        """);
}
