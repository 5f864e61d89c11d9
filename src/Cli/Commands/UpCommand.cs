using System.CommandLine;
using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Access;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Tools;
using Keelson.Controllers.Balancers;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson up</c>: runs the store and the API server in one process.</summary>
internal static class UpCommand
{
    private const int ApiPort = 6443;
    private const int SimulatedNodes = 3;
    private const int SimulatedNodesMax = 5000;

    /// <summary>What the manifests of most network plugins expect.</summary>
    private static readonly IPNetwork PodAddresses = IPNetwork.Parse("10.244.0.0/16");

    private static readonly Option<BalancerAddresses?> Balancers = BalancerRangeFlag.Create(
        $"With a real node it is otherwise {BalancerRangeFlag.ForOneMachine}, which only nodes and pods reach.");

    private static readonly Option<bool> WithoutProvisioner = ControllersCommand.WithoutProvisioner();

    public static Command Create()
    {
        var directory = new Option<string>("--data-dir")
        {
            Description = "The directory that holds everything.",
            DefaultValueFactory = static _ => "./data",
        };
        Option<int> apiPort =
            RoleOptions.Port<int>("--api-port", "The API server's port; 0 for a free one.");
        apiPort.DefaultValueFactory = static _ => ApiPort;
        Option<int?> storePort = RoleOptions.Port<int?>(
            "--store-port",
            "Where the store listens on 127.0.0.1 besides its socket; only for holders of pki/store-client.crt.");
        Option<string?> tokens = RoleOptions.TokenFile();
        Option<string> level = RoleOptions.LogLevel();
        Option<string> runtime = NodeCommand.RuntimeEndpoint("");
        var keepsPods = new Option<bool>("--keep-pods")
        {
            Description = "Containers go on when this program ends, and the next start finds them.",
        };
        Option<int> nodes = new Option<int>("--simulated-nodes")
        {
            Description = "Nodes whose containers are simulated: pods are placed, start and end, but run nothing.",
            DefaultValueFactory = result => result.GetValue(runtime) is { Length: > 0 } ? 0 : SimulatedNodes,
        }.Between(0, SimulatedNodesMax, $"0 to {SimulatedNodesMax}");
        var withoutControllers = new Option<bool>("--disable-controllers")
        {
            Description = "Objects are stored, but nothing acts on them.",
        };
        var withoutScheduler = new Option<bool>("--disable-scheduler")
        {
            Description = "Pods wait for another scheduler.",
        };
        Option<IReadOnlyList<IPNetwork>?> pods = ClusterCidrFlag.Create(
            $"The addresses of all pods, otherwise {PodAddresses}; for dual stack one network of each family.");
        var network = new NetworkFlags(hasAll: true, hasPages: false);
        var command = new Command("up", "Everything in one process, data in --data-dir.")
        {
            directory, apiPort, storePort, tokens, level, runtime, keepsPods, nodes,
            withoutControllers, withoutScheduler, ServiceRangeFlags.Addresses, ServiceRangeFlags.NodePorts, pods,
            ApiAddressFlags.Bound, ApiAddressFlags.Advertised, Balancers, CloudFlags.Config, WithoutProvisioner,
        };
        network.AddTo(command);
        AutoscalerFlags.AddTo(command);
        command.SetAction((result, _) => RunAsync(new Settings(
            Path.GetFullPath(result.GetRequiredValue(directory)),
            result.GetRequiredValue(apiPort),
            result.GetValue(storePort),
            result.GetValue(tokens),
            result.GetRequiredValue(level))
        {
            Flags = result,
            ControlPlane = new ControlPlaneOptions
            {
                HasControllers = !result.GetValue(withoutControllers),
                HasScheduler = !result.GetValue(withoutScheduler),
                HasProvisioner = !result.GetValue(WithoutProvisioner),
                SimulatedNodes = result.GetValue(nodes),
                RuntimeEndpoint = result.GetRequiredValue(runtime),
                EndsPods = !result.GetValue(keepsPods),
                PodRanges = result.GetValue(pods) ?? [PodAddresses],
                BalancerPool = result.GetValue(Balancers) ?? DefaultPool(result.GetRequiredValue(runtime)),
                Network = network.Read(result),
                CloudConfig = result.GetValue(CloudFlags.Config),
                Autoscalers = AutoscalerFlags.Read(result),
            },
        }));
        return command;
    }

    /// <summary>Simulated nodes would carry nothing to an address.</summary>
    private static BalancerAddresses? DefaultPool(string runtime) =>
        runtime.Length > 0 ? BalancerAddresses.Parse(BalancerRangeFlag.ForOneMachine) : null;

    private static string? FindOverlap(Settings settings) =>
        ServiceRangeFlags.FindOverlap(settings.Flags, settings.ControlPlane.PodRanges)
        ?? BalancerRangeFlag.FindOverlap(
            settings.ControlPlane.BalancerPool,
            [.. settings.ControlPlane.PodRanges, .. ServiceRangeFlags.Read(settings.Flags)]);

    private static async Task<int> RunAsync(Settings settings)
    {
        string directory = settings.Directory;
        if (File.Exists(Path.Combine(directory, "identity")))
        {
            await Console.Error.WriteLineAsync(
                $"{directory} is a store's own directory, as earlier versions had it; now it belongs into "
                + $"{directory}/store: mv {directory} {directory}.old && mkdir {directory} && "
                + $"mv {directory}.old {directory}/store");
            return ExitCode.Failure;
        }

        if (FindOverlap(settings) is { } overlap)
        {
            await Console.Error.WriteLineAsync(overlap);
            return ExitCode.Usage;
        }

        var socket = EndpointUrl.Unix(Path.Combine(directory, "store.sock"));
        var store = new StoreServerOptions
        {
            DataDirectory = Path.Combine(directory, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
            LogLevel = settings.LogLevel,
        };
        if (store.Validate() is { Count: > 0 } faults)
        {
            await Console.Error.WriteLineAsync(string.Join('\n', faults));
            return ExitCode.Usage;
        }

        return await RunAsync(
            certificates => (
                settings.StorePort is { } port ? OpenPort(store, certificates, port) : store,
                new ApiServerOptions
                {
                    Listen = new IPEndPoint(ApiAddressFlags.ReadBound(settings.Flags), settings.ApiPort),
                    AdvertisedAddress = FindAdvertised(settings.Flags),
                    Certificates = certificates,
                    DataDirectory = directory,
                    TokenFile = settings.TokenFile,
                    ChecksPolicyTypes = settings.ControlPlane.HasControllers,
                }.WithServiceRanges(settings.Flags)),
            settings);
    }

    /// <summary>Who listens at every address wants other machines to come, and their pods.</summary>
    private static IPAddress? FindAdvertised(ParseResult flags) => ApiAddressFlags.ReadAdvertised(flags)
        ?? (ApiAddressFlags.ReadBound(flags).GetAddressBytes().Any(static part => part != 0)
            ? null : IPAddress.Parse(MachineNode.FindAddress()));

    /// <summary>Also serves the store on TCP, with mutual TLS.</summary>
    private static StoreServerOptions OpenPort(StoreServerOptions store, CertificateFiles certificates, int port) =>
        store with
        {
            ListenClientUrls =
                [.. store.ListenClientUrls, EndpointUrl.Https(new IPEndPoint(IPAddress.Loopback, port))],
            ClientTls = certificates.ServeStore(),
        };

    private static async Task<int> RunAsync(
        Func<CertificateFiles, (StoreServerOptions Store, ApiServerOptions Api)> configure, Settings settings)
    {
        bool isReady = false;
        // The store logs its own reason.
        string failure =
            "did not start: see the reason above; --data-dir and --store-port choose another directory and port";
        int code = ExitCode.Failure;
        try
        {
            using var certificates = new CertificateFiles(settings.Directory, TimeProvider.System);
            (StoreServerOptions store, ApiServerOptions api) = configure(certificates);
            code = await NodeRunner.RunAsync(new OptionsReading.Serve(store, []), async (node, logger) =>
            {
                ApiServerNode server = await ApiServerNode.StartAsync(
                    api with { UnsentAnswers = node.UnsentAnswers }, node.KeyValues!, logger);
                ControlPlaneOptions plane = settings.ControlPlane with
                {
                    DataDirectory = settings.Directory,
                    Certificates = certificates,
                    NodeServer = address => NodePort.At(
                        new IPEndPoint(address, 0), NodeCertificates.Of(certificates, address, TimeProvider.System)),
                };
                var whole = new RunningServer(server, await LocalControlPlane.StartAsync(server, plane, logger));
                isReady = true;
                await WelcomeAsync(node, server, settings);
                return whole;
            });
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or RuntimeException)
        {
            failure = StartFailure.Describe(exception, "--api-port chooses another port");
        }

        if (!isReady && code != ExitCode.Success)
        {
            await Console.Error.WriteLineAsync(failure);
        }

        return code;
    }

    private static Task WelcomeAsync(StoreNode node, ApiServerNode server, Settings settings) =>
        Console.Out.WriteLineAsync(
            $"""
            ready
              API server  {server.Address}
              nodes       {Describe(settings.ControlPlane)}
              store       {string.Join(", ", node.Addresses)}
              data        {settings.Directory}

            To use it from another terminal:
              export KUBECONFIG={server.KubeconfigPath}
              kubectl create deployment web --image=nginx --replicas=3
              kubectl rollout status deployment web
              kubectl get pods -o wide

            The store itself, for those who may do everything:
              export ETCDCTL_ENDPOINTS={node.Addresses[0]}
              etcdctl get --prefix --keys-only /registry

            Ctrl+C stops it; the data stays.
            """);

    private static string Describe(ControlPlaneOptions options)
    {
        List<string> nodes = [];
        if (options.RuntimeEndpoint.Length > 0)
        {
            nodes.Add($"this machine, by {options.RuntimeEndpoint}");
        }

        if (options.SimulatedNodes > 0)
        {
            nodes.Add($"{options.SimulatedNodes}, simulated: their containers run nothing");
        }

        return nodes.Count > 0 ? string.Join("; ", nodes) : "none";
    }

    /// <summary>The values of the options.</summary>
    private sealed record Settings(string Directory, int ApiPort, int? StorePort, string? TokenFile, string LogLevel)
    {
        public required ParseResult Flags { get; init; }

        public required ControlPlaneOptions ControlPlane { get; init; }
    }

    /// <summary>What uses the API server ends before it.</summary>
    private sealed class RunningServer(ApiServerNode server, LocalControlPlane controlPlane) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await controlPlane.DisposeAsync();
            await server.DisposeAsync();
        }
    }
}
