using System.Security.Cryptography;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Stores;
using Keelson.Machines.Status;
using Keelson.Tools.Serving;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson apiserver</c>: the API server alone, over a remote store.</summary>
internal static class ApiServerCommand
{
    public const string Name = "apiserver";

    public static Command Create()
    {
        var command = new Command(Name, "Run the API server on an external etcd or Keelson store");
        ApiServerFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult flags)
    {
        using var process = new ProcessHost("ApiServer", ApiServerFlags.ReadLevel(flags));
        CancellationToken stop = process.Signals.Token;
        try
        {
            using CertificateFiles? certificates = ApiServerFlags.OpenCertificates(flags);
            ControlPlaneOptions? parts = ComponentFlags.Read(flags, ApiServerFlags.ReadDirectory(flags));
            var ready = new TaskCompletionSource();
            ApiServerOptions options = ApiServerFlags.ReadOptions(flags, certificates, parts);
            LazyRoots.Use(options, ApiServerFlags.Store.ReadServers(flags));
            ExternalStoreOptions remote = ApiServerFlags.Store.Read(flags);
            options = options with
            {
                Readiness = ready.Task,
                DescribeStore = StoreReporting.Of(remote, process.Context.Time),
            };
            using var external = new ExternalStore(remote, process.Context);
            IKeyValueStore store = await external.ConnectAsync(stop);
            // An unresponsive store must not delay the exit.
            await using ApiServerNode server =
                await ApiServerNode.StartAsync(options, store, process.Logger).WaitAsync(stop);
            await using ControlPlaneComponents? components =
                parts is null ? null : new(server, metrics: null, process.Context);
            if (components is not null)
            {
                await components.StartAsync(parts!, runtime: null, hasRunBefore: false);
            }

            ready.SetResult();
            await PrintReadyAsync(server, flags);
            process.NotifyReady();
            await Task.WhenAny(process.Signals.Received, server.Outdated);
            return server.Outdated.IsCompleted ? ExitCode.Failure : ExitCode.Success;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync(
                StartFailure.Describe(exception, "--bind-address and --secure-port choose another address"));
            return ExitCode.Failure;
        }
    }

    private static Task PrintReadyAsync(ApiServerNode server, ParseResult flags) => Console.Out.WriteLineAsync(
        server.Issuer is null ? $"ready\n  API server  {server.Address}" : $"""
        ready
          API server  {server.Address}
          store       {ApiServerFlags.Store.ReadServers(flags)}
          data        {ApiServerFlags.ReadDirectory(flags)}

        To use it from another terminal:
          export KUBECONFIG={server.KubeconfigPath}
          kubectl get namespaces

        Ctrl+C stops it; what it serves stays in the store.
        """);
}
