using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using Keelson.ApiServer;
using Keelson.ApiServer.Access;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Commands;

/// <summary>Starts the parts of <c>keelson up</c> in their order, and says why if one does not start.</summary>
internal sealed class UpRun(UpSettings settings)
{
    /// <summary>A start that takes longer than this prints what it may be waiting for.</summary>
    private static readonly TimeSpan SlowStartDelay = TimeSpan.FromSeconds(10);

    private MachineFile? _machine;
    private StoreNode? _store;
    private bool _isReady;

    private string Directory => settings.Directory;

    private ParseResult Flags => settings.Flags;

    /// <summary>Otherwise it is on loopback with simulated nodes, as in tests.</summary>
    private bool IsRealMachine => settings.ControlPlane is not { Address: null, RuntimeEndpoint: "" };

    public async Task<int> RunAsync()
    {
        try
        {
            _machine = MachineFile.Find(Directory);
            if (_machine is { HasJoined: true } && !settings.ControlPlane.HasJoined)
            {
                throw new IOException(
                    $"{Directory} has joined a cluster, whose flags it needs: `keelson join --data-dir {Directory}` "
                    + "starts it");
            }

            await RefuseForeignPodsAsync();
            SpareSpace.ReleaseIfNeeded(Directory);
            await using var monitor =
                AddressMonitor.Start(Directory, IsRealMachine && MasterFlags.HasDefaultAddress(Flags));
            return settings.RemoteStore.ReadServers(Flags) is { Length: > 0 } servers
                ? await RunOverRemoteStoreAsync(servers.Split(','))
                : await RunOverOwnStoreAsync();
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException
            or RuntimeException or CryptographicException or ApiException)
        {
            await Console.Error.WriteLineAsync(StartFailure.Describe(exception, "--api-port chooses another port"));
            return ExitCode.Failure;
        }
    }

    /// <summary>Before the store starts: a master that becomes a member and then exits may cost the majority.</summary>
    private async Task RefuseForeignPodsAsync()
    {
        try
        {
            if (settings.ControlPlane.RuntimeEndpoint.Length > 0)
            {
                await settings.ControlPlane.CheckRuntime(CancellationToken.None);
            }
        }
        catch (RuntimeException)
        {
            // The node checks again when the runtime is back.
        }
    }

    /// <summary>The store's own lock is enough for a single machine.</summary>
    private FileStream? Hold() => settings.ControlPlane.HoldsElections ? MachineDirectory.Hold(Directory) : null;

    private async Task<int> RunOverRemoteStoreAsync(string[] servers)
    {
        var signals = new StopSignals();
        await using FileStream? held = Hold();
        using var certificates = new CertificateFiles(Directory, TimeProvider.System);
        // The store has its own quota.
        ApiServerOptions api = ApiOptions(certificates) with { HistoryBytesMax = 0 };
        await RemoteStoreRunner.RunAsync(
            settings.RemoteStore,
            Flags,
            settings.LogLevel,
            signals,
            (store, logOf) => StartAsync(api, store, servers, logOf));
        return ExitCode.Success;
    }

    private async Task<int> RunOverOwnStoreAsync()
    {
        var socket = EndpointUrl.Unix(StoreMembers.SocketIn(Directory));
        var store = new StoreServerOptions
        {
            DataDirectory = Path.Combine(Directory, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
            LogLevel = settings.LogLevel,
        }.WithMasterFlags(Flags);
        if (store.Validate() is { Count: > 0 } faults)
        {
            await Console.Error.WriteLineAsync(string.Join('\n', faults));
            return ExitCode.Usage;
        }

        await using FileStream? held = Hold();
        using var certificates = new CertificateFiles(Directory, TimeProvider.System);
        await using ITimer? spare = IsRealMachine ? SpareSpace.Keep(Directory) : null;
        if (_machine is { HasJoined: false } && settings.ControlPlane.Address is { } address)
        {
            // `keelson status` needs the address while this master waits for the others.
            _machine.At($"{address}").Write(Directory);
        }

        store = OpenPort(store, certificates).AsMember(Flags, certificates, Directory);
        await using ITimer hint =
            TimeProvider.System.CreateTimer(_ => ExplainWait(), null, SlowStartDelay, Timeout.InfiniteTimeSpan);
        int code = await NodeRunner.RunAsync(
            new OptionsReading.Serve(store, []),
            async (node, logger) =>
            {
                ApiServerOptions api = ApiOptions(certificates) with
                {
                    UnsentAnswers = node.UnsentAnswers,
                    StoreSpace = node.Space,
                    HistoryBytesMax = MasterStoreFlags.ReadHistoryBytesMax(Flags),
                };
                return await StartAsync(api, node.KeyValues!, node.Addresses, logger.For);
            },
            opened: node => _store = node);
        await ExplainEndAsync(code);
        return code;
    }

    private void ExplainWait()
    {
        if (_store is null && _machine is not null)
        {
            Console.Error.WriteLine(settings.ControlPlane.Address is null
                ? $"still starting. This was a master at {_machine.Address}: if there are others, they need "
                    + "--bind-address 0.0.0.0 here"
                : $"still starting at {settings.ControlPlane.Address}: most masters must run and reach each other. "
                    + $"`{ShellLine.Of("keelson", "status", "--data-dir", Directory)}` says what is missing");
        }
    }

    private async Task ExplainEndAsync(int code)
    {
        if (_store?.Removed.IsCompleted == true)
        {
            await Console.Error.WriteLineAsync(
                $"this master has left its cluster; `keelson leave --force --data-dir {Directory}` removes its keys");
        }
        else if (!_isReady && code != ExitCode.Success)
        {
            const string Advice = "; --data-dir and --store-port choose another directory and port";
            await Console.Error.WriteLineAsync(
                $"did not start: see the reason above{(settings.ControlPlane.HasJoined ? "" : Advice)}");
        }
    }

    /// <summary>Also serves the store on TCP, with mutual TLS.</summary>
    private StoreServerOptions OpenPort(StoreServerOptions store, CertificateFiles certificates) =>
        settings.StorePort is not { } port ? store : store with
        {
            ListenClientUrls =
                [.. store.ListenClientUrls, EndpointUrl.Https(new IPEndPoint(IPAddress.Loopback, port))],
            ClientTls = certificates.ServeStore(),
        };

    private ApiServerOptions ApiOptions(CertificateFiles certificates) => new ApiServerOptions
    {
        Listen = new IPEndPoint(ApiAddressFlags.ReadBound(Flags), settings.ApiPort),
        AdvertisedAddress = MasterFlags.FindAdvertised(Flags),
        Certificates = certificates,
        DataDirectory = Directory,
        TokenFile = settings.TokenFile,
        Access = AccessFlags.Read(Flags),
        Audit = AuditFlags.Read(Flags),
        Encryption = EncryptionFlags.Read(Flags),
        ChecksPolicyTypes = settings.ControlPlane.HasControllers,
        // Our scheduler without our controllers would wait for ever for somebody to lift the taint.
        TaintsNewNodes = AdmissionFlags.TaintsNewNodes(Flags)
            && settings.ControlPlane is not { HasScheduler: true, HasControllers: false },
    }.WithFlowControl(Flags).WithServiceRanges(Flags).WithTls(Flags).WithRetention(Flags);

    private async Task<IAsyncDisposable> StartAsync(
        ApiServerOptions api, IKeyValueStore store, IReadOnlyList<string> storeAddresses, Func<string, ILogger> logOf)
    {
        ApiServerNode server = await ApiServerNode.StartAsync(api, store, logOf("ApiServer"));
        ControlPlaneOptions plane = settings.ControlPlane with
        {
            DataDirectory = Directory,
            Certificates = api.Certificates,
            NodeServer = address => NodePort.At(
                new IPEndPoint(address, PortOfNode(address)),
                NodeCertificates.Of(api.Certificates, address, TimeProvider.System)),
        };
        var own = new Uri(server.Address);
        SaveMachineFile(own);
        RuleComparison? rules = plane.HoldsElections ? new(Directory, SharedFlags.Read(Flags)) : null;
        var whole = new RunningServer(server, await LocalControlPlane.StartAsync(server, plane, logOf), rules);
        rules?.Start(store, $"{plane.Name}@{own.Host}:{own.Port}", logOf("ApiServer"));
        _isReady = true;
        await Console.Out.WriteLineAsync(UpWelcome.Of(server, settings, storeAddresses));
        return whole;
    }

    /// <summary>
    /// Other masters fetch logs at this port, perhaps through a firewall. A single machine can use any port.
    /// </summary>
    private int PortOfNode(IPAddress own) =>
        own.Equals(settings.ControlPlane.Address) && !IPAddress.IsLoopback(own) ? NodeServerFlags.DefaultPort : 0;

    /// <summary>Records the master's address and flags in its file, for other commands on this machine.</summary>
    private void SaveMachineFile(Uri server)
    {
        ClusterFlagsFile.Write(Directory, SharedFlags.Read(Flags));
        ContainerRuntimes.Record(settings.ControlPlane.RuntimeEndpoint, Directory);
        if (!settings.ControlPlane.HasJoined)
        {
            StartCommandHint.Write(Directory, Environment.GetCommandLineArgs()[1..]);
        }

        if (settings.ControlPlane.Address is { } address)
        {
            var machine = new MachineFile
            {
                IsMaster = true,
                HasJoined = settings.ControlPlane.HasJoined,
                Name = settings.ControlPlane.Name,
                Address = $"{address}",
                PreferredAddress = _machine?.PreferredAddress,
                Servers = [$"{server.Host}:{server.Port}"],
                Introducers = _machine?.Introducers ?? [],
                Flags = SharedFlags.Read(Flags),
            };
            (machine.HasJoined ? machine : machine.At(machine.Address)).Write(Directory);
        }
    }

    /// <summary>Stops the API server's clients before the server itself.</summary>
    private sealed class RunningServer(ApiServerNode server, LocalControlPlane controlPlane, RuleComparison? rules)
        : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await (rules?.DisposeAsync() ?? ValueTask.CompletedTask);
            await controlPlane.DisposeAsync();
            await server.DisposeAsync();
        }
    }
}
