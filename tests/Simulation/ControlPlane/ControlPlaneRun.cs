using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Elections;
using Keelson.Controllers;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Keelson.Scheduler;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// A cluster in one thread and virtual time: the real API server, two candidates each for controllers and scheduler,
/// and simulated nodes. Meanwhile users work, and programs die, pause and lose messages.
/// </summary>
internal sealed class ControlPlaneRun(ulong seed)
{
    private const int Nodes = 3;
    private const int Pauses = 4;
    private static readonly TimeSpan SettleTime = TimeSpan.FromMinutes(5);

    /// <summary>Generating keys takes longer than a run, so a thread's runs share them.</summary>
    private static readonly ThreadLocal<CertificateFiles> Certificates = new(static () =>
    {
        string directory = Directory.CreateTempSubdirectory("keelson-plane-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(directory, recursive: true);
        return new CertificateFiles(directory, TimeProvider.System);
    });

    private readonly SeededRandom _random = new(seed);
    private readonly NetworkFaults _faults = new(new SeededRandom(~seed));
    private readonly NetworkFaults _faultsOfNodes = new(new SeededRandom(seed + 1));
    private readonly MemoryStore _store = new();
    private readonly List<SimulatedProcess> _programs = [];
    private ApiServerCore _server = null!;
    private ChangeJournal _journal = null!;
    private TimeProvider _time = null!;

    /// <summary>Null in a run without a cloud.</summary>
    private CloudScenario? _cloud;
    private int _starts;
    private int _users;
    private string? _violation;

    /// <summary>Plants a fault: see <see cref="NetworkFaults.HidesOneIn"/>.</summary>
    public int HidesOneIn { init => _faults.HidesOneIn = value; }

    /// <summary>Plants a fault in the controllers.</summary>
    public ControllerFault Fault { get; init; }

    /// <summary>Instead of most workloads: certificates and tokens, a driver's volumes, and a cloud.</summary>
    public bool IsAboutMachines { get; init; }

    /// <summary>Instead of most workloads: pods with ResourceClaims.</summary>
    public bool IsAboutDevices { get; init; }

    /// <summary>Instead of all workloads: autonomous nodes that are cut off.</summary>
    public bool IsAboutAutonomy { get; init; }

    /// <summary>Runs to the end without shutting anything down, as if the power failed.</summary>
    public SeedReport Run()
    {
        VirtualThread.Run(RunAsync);
        return new SeedReport(seed, "")
        {
            Violation = _violation,
            Journal = _journal.ToString(),
            TraceHash = _journal.Trace,
            Events = _journal.Changes,
            VirtualMicroseconds = (long)_time.GetElapsedTime(0).TotalMicroseconds,
            Boots = _starts,
        };
    }

    private async Task RunAsync(TimeProvider time)
    {
        _time = time;
        _journal = new ChangeJournal(time);
        var verdict = new Verdict(_journal);
        var http = new HttpServer(new HttpServerOptions { Listen = [] });
        _server = await ApiServerCore.StartAsync(OptionsOf(seed), _store, http, time, NullLogger.Instance);
        ClusterUser administrator = NewUser();
        IReadOnlyList<SimulatedProcess> nodes = await StartNodesAsync();
        var outages = new NodeOutages(administrator, nodes);
        var rollouts = new RolloutScenario(NewUser(), verdict, outages);
        IScenario[] scenarios = IsAboutAutonomy ? [new AutonomyScenario(NewUser(), verdict, nodes)]
            : IsAboutDevices ? [rollouts, new DeviceScenario(NewUser(), verdict)]
            : [rollouts, .. IsAboutMachines ? OfMachines(verdict) : OfWorkloads(verdict)];
        _store.OnChange = change => Observe(ObjectChange.Of(change), scenarios);
        for (int copy = 0; copy < 2; copy++)
        {
            _ = SuperviseAsync("controllers", RunControllersAsync);
            _ = SuperviseAsync("scheduler", RunSchedulerAsync);
        }

        if (!IsAboutAutonomy)
        {
            await rollouts.BeginAsync();
        }

        (_faults.LosesOneIn, _faults.KillsOneIn, _faults.PausesOneIn, _faultsOfNodes.LosesOneIn) = (100, 60, 60, 100);
        await Task.WhenAll([
            .. scenarios.Select(static scenario => scenario.RunAsync()),
            IsAboutAutonomy ? Task.CompletedTask : outages.RunAsync(),
            PauseProgramsAsync(),
        ]);
        (_faults.LosesOneIn, _faults.KillsOneIn, _faults.PausesOneIn, _faultsOfNodes.LosesOneIn) = (0, 0, 0, 0);
        string? unfinished = await SettleAsync(scenarios);
        _violation = verdict.Violation ?? unfinished;
    }

    private IScenario[] OfWorkloads(Verdict verdict) =>
    [
        new JobScenario(NewUser(), verdict), new NamespaceScenario(NewUser(), verdict), new OwnerCheck(),
        new VolumeScenario(NewUser(), verdict), new SetScenario(NewUser(), verdict),
        new QuotaScenario(NewUser(), verdict), new BudgetScenario(NewUser(), verdict),
    ];

    private IScenario[] OfMachines(Verdict verdict) =>
    [
        new CredentialScenario(NewUser(), verdict), new AttachmentScenario(NewUser(), verdict),
        _cloud = new CloudScenario(NewUser(), verdict),
    ];

    private void Observe(ObjectChange change, IScenario[] scenarios)
    {
        _journal.Add(change);
        Array.ForEach(scenarios, scenario => scenario.Observe(change));
    }

    /// <returns>Describes what users are still waiting for, or what keeps changing.</returns>
    private async Task<string?> SettleAsync(IScenario[] scenarios)
    {
        await Task.Delay(SettleTime, _time);
        long settled = _journal.WritesWithCause;
        await Task.Delay(SettleTime, _time);
        long late = _journal.WritesWithCause - settled;
        foreach (IScenario scenario in scenarios)
        {
            if (await scenario.FindUnfinishedAsync() is { } unfinished)
            {
                return unfinished;
            }
        }

        return late == 0 ? null : $"{late} writes although nothing happened";
    }

    public static ApiServerOptions OptionsOf(ulong seed) => new()
    {
        Listen = new IPEndPoint(IPAddress.Loopback, 0),
        Certificates = Certificates.Value!,
        DataDirectory = "",
        CompactionInterval = TimeSpan.Zero,
        HistoryBytesMax = 0,
        // Watches read the store's history never, often, sometimes or always.
        EventWindowBytes = (seed % 4) switch { 0 => 64 << 20, 1 => 20_000, 2 => 200_000, _ => 0 },
        Random = new SeededRandom(seed + 2),
        // The default depends on the machine, but a seed must behave the same everywhere.
        ThreadsPerFlow = 1,
        TaintsNewNodes = true,
    };

    /// <summary>Only the cluster's own programs have a bad network.</summary>
    private ClusterUser NewUser()
    {
        var random = new SeededRandom(seed + (ulong)(100 * ++_users));
        var connection = new SimulatedProcess(_server, $"user-{_users}", new NetworkFaults(random.Clone()), _time);
        return new ClusterUser(new ApiClient(connection), _time, random);
    }

    /// <summary>Each node has a connection of its own, so that it can be cut off.</summary>
    private async Task<IReadOnlyList<SimulatedProcess>> StartNodesAsync()
    {
        var informers = new SharedInformers(new ApiClient(ConnectNode("nodes")), _time, NullLogger.Instance);
        var pods = new NodePods(informers.For<Pod>());
        List<SimulatedProcess> nodes = [];
        for (int index = 0; index < Nodes; index++)
        {
            nodes.Add(ConnectNode($"node-{index}"));
            NodeAgentOptions options =
                SimulatedNode.Configure(index, new ApiClient(nodes[^1]), pods, _time, NullLogger.Instance);
            bool isAutonomous = IsAboutAutonomy && AutonomyScenario.IsAutonomous(index);
            NodeAgentHost agent = await NodeAgentHost.StartAsync(
                options with { Node = options.Node with { IsAutonomous = isAutonomous } });
            _server.AddNode($"simulated-{index}", () => SimulatedNode.SummaryOf(agent));
        }

        informers.Start();
        return nodes;
    }

    private SimulatedProcess ConnectNode(string name) => new(_server, name, _faultsOfNodes, _time);

    /// <summary>Pauses programs long enough for others to take over as leaders.</summary>
    private async Task PauseProgramsAsync()
    {
        for (int pause = 0; pause < Pauses; pause++)
        {
            await Task.Delay(TimeSpan.FromSeconds(_random.Below(60)), _time);
            _programs[_random.Below(_programs.Count)].Pause(TimeSpan.FromSeconds(_random.Below(40)));
        }
    }

    /// <summary>Starts a program again whenever it has died.</summary>
    private async Task SuperviseAsync(string name, Func<SimulatedProcess, string, Task> program)
    {
        while (true)
        {
            string identity = $"{name}-{++_starts}";
            var process = new SimulatedProcess(_server, identity, _faults, _time);
            _programs.Add(process);
            _ = program(process, identity);
            await process.Death;
            _programs.Remove(process);
            await Task.Delay(TimeSpan.FromSeconds(1 + _random.Below(5)), _time);
        }
    }

    private async Task RunControllersAsync(SimulatedProcess process, string identity)
    {
        LeaderElector elector = Elect(process, "kube-controller-manager", identity);
        IApiConnection connection = Fault == ControllerFault.None ? process : new FaultyController(process, Fault);
        var client = new ApiClient(connection);
        ApiClient leader =
            Fault == ControllerFault.FenceLeftOut ? client : new ApiClient(new LeaderConnection(connection, elector));
        while (true)
        {
            await elector.RunAsync(LeadAsync, CancellationToken.None);
        }

        async Task LeadAsync(CancellationToken term)
        {
            await using var informers = new SharedInformers(client, process.Time, NullLogger.Instance);
            await using var controllers = new ControllerHost(new ControllerHostOptions
            {
                ClientOf = _ => leader,
                Informers = informers,
                RootCertificates = "",
                Time = process.Time,
                Cloud = _cloud?.Connect(process),
                ClusterCidr = IsAboutMachines ? IPNetwork.Parse("10.244.0.0/16") : null,
                Signers = IsAboutMachines ? CredentialScenario.Signers : new(),
                TokenKey = IsAboutMachines ? CredentialScenario.TokenKey : null,
            });
            await controllers.RunAsync(term);
        }
    }

    private async Task RunSchedulerAsync(SimulatedProcess process, string identity)
    {
        var client = new ApiClient(
            Fault == ControllerFault.AllocationsOverlooked ? new FaultyController(process, Fault) : process);
        LeaderElector elector = Elect(process, "kube-scheduler", identity);
        var scheduler = new PodScheduler(new SchedulerOptions
        {
            Client = new ApiClient(new LeaderConnection(process, elector)),
            Informers = new SharedInformers(client, process.Time, NullLogger.Instance),
            Random = new SeededRandom(seed),
            Time = process.Time,
        });
        while (true)
        {
            await elector.RunAsync(scheduler.RunAsync, CancellationToken.None);
        }
    }

    private static LeaderElector Elect(SimulatedProcess process, string lease, string identity) => new(
        new ApiClient(process),
        new LeaderElectionOptions { Namespace = "kube-system", Name = lease, Identity = identity },
        process.Time,
        NullLogger.Instance);
}
