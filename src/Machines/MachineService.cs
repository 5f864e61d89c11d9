using System.Globalization;
using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.Machines.Membership;
using Keelson.Machines.Plans;
using Keelson.Machines.Settings;
using Keelson.Machines.Status;
using Keelson.Machines.Support;
using Keelson.Machines.Upgrades;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Keelson.StoreServer;

namespace Keelson.Machines;

/// <summary>
/// Responds to what other machines ask of this one (docs/formats/machine-requests.md). Each way in has a method of its
/// own, because each has other callers. All return null for an unknown path.
/// </summary>
internal sealed class MachineService : INodeAdministration
{
    /// <summary>A restore waits five seconds for a node, which asks its masters meanwhile.</summary>
    private static readonly TimeSpan MasterTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A restore that is killed before it holds this master must not leave it without writes.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    private readonly string _directory;
    private readonly string _name;
    private readonly MachineRole _role;
    private readonly HostContext _context;
    private readonly SharedWork<MachineReport> _report;
    private readonly SharedWork<CheckPage> _apiCheck;
    private readonly SharedWork<CheckPage> _workCheck;
    private readonly TrialServices _services;
    private readonly UpgradeFollower _upgrades;
    private readonly SettingsFollower? _settings;
    private volatile StoreNode? _store;
    private volatile IKeyValueStore? _values;
    private volatile ArbiterFollower? _arbiters;

    /// <summary>A timestamp; 0 unless a restore has paused the writes.</summary>
    private long _pausedAt;

    public MachineService(string directory, string name, MachineRole role, UpgradeTarget program, HostContext context)
    {
        _upgrades = new UpgradeFollower(program, directory, name, role, context);
        (_directory, _name, _role, _context) = (directory, name, role, context);
        _report = new(ReadReportAsync, TimeSpan.Zero, context.Time);
        _apiCheck = new(async () => CheckPage.Of(await Checks.TryApiAsync()), TimeSpan.Zero, context.Time);
        _workCheck = new(
            async () => CheckPage.Of(await Checks.TryWorkAsync(MachineDirectory.ReadSettings(directory))),
            TimeSpan.Zero,
            context.Time);
        _services = new(RequireAdmin, name, context.Time);
        Status = new StatusSource(
            new MachineSurvey(directory, SurveyTimeout, context.Time) { IsInside = true }.RunAsync,
            (facts, isFull) => new CheckSurvey(facts, context.Time) { StartsSandboxes = isFull }.RunAsync(),
            context.Time);
    }

    public StatusSource Status { get; }

    /// <summary>Whether the machine has a store member, started or not.</summary>
    public bool HasMember { get; init; }

    /// <summary>Whether this master's settings ask for encrypted Secrets, if only by default.</summary>
    public bool WantsEncryption { get; init; }

    /// <summary>Null if the settings that are stored in the cluster do not apply to this machine.</summary>
    public RunningSettings? Settings
    {
        init => _settings = value is null ? null : new(value, _directory, _name, _role, _context);
    }

    /// <summary>On a master: tells the settings of nodes from the others.</summary>
    public SharedFlags SharedFlags { get; init; } = new();

    /// <summary>Null until the member has started.</summary>
    public StoreNode? Store
    {
        get => _store;
        set => _store = value;
    }

    /// <summary>Null on a machine without an API server, and until that has started.</summary>
    public ApiClient? Admin
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Null where <see cref="Admin"/> is.</summary>
    public NodeTunnels? Tunnels { get; set; }

    private MasterChecks Checks => new(RequireAdmin(), _name, _context.Time);

    public bool AreWritesPaused() =>
        Volatile.Read(ref _pausedAt) is not 0 and var since && _context.Time.GetElapsedTime(since) < PauseMax;

    /// <summary>Runs a node that people administer. Returns when the node has left.</summary>
    public static Task RunNodeAsync(NodeHostOptions options, HostContext context, CancellationToken stop)
    {
        return new NodeHost(options, context, Administer).RunAsync(stop);

        MachineService Administer(HostContext own) =>
            new(options.Node.DataDirectory, options.Node.Name, MachineRole.Node, options.Upgrades, own)
            {
                Settings = options.Settings,
            };
    }

    Task INodeAdministration.RunAsync(CancellationToken stop) => RunAsync(store: null, stop);

    /// <summary>Takes part in upgrades and changes of settings, until it is cancelled.</summary>
    /// <param name="store">Null on a node.</param>
    public Task RunAsync(IKeyValueStore? store, CancellationToken stop)
    {
        _values = store;
        string? arbiter = _role == MachineRole.Arbiter ? _name : null;
        _arbiters = store is not null && HasMember ? new(new(store), _directory, arbiter, _context.Time) : null;
        var loops = new ServerLoops(_context.Time, _context.LoggerOf("Upgrade"), stop);
        IReadOnlyList<PlanKind> driven = _role == MachineRole.Master ? PlanKind.Rollouts : [];
        return Task.WhenAll(
        [
            loops.RunAsync(end => _upgrades.RunAsync(PlansOf(PlanKind.Upgrade), end)),
            loops.RunAsync(end => _settings?.RunAsync(PlansOf(PlanKind.Settings), end) ?? Task.CompletedTask),
            loops.RunAsync(end => _arbiters?.RunAsync(end) ?? Task.CompletedTask),
            .. driven.Select(kind => loops.RunAsync(new RolloutDriver(PlansOf(kind)!, _directory, _context).RunAsync)),
        ]);
    }

    /// <inheritdoc cref="ArbiterFollower.SynchronizeAsync" path="/exception"/>
    public Task SynchronizeArbitersAsync(CancellationToken stop) =>
        _arbiters?.SynchronizeAsync(stop) ?? throw new IOException("it is starting, or waits for a majority");

    /// <summary>For masters and arbiters, at the peer port.</summary>
    public async Task<byte[]?> RespondToMemberAsync(string path, CancellationToken cancellation)
    {
        switch (path.Split('/'))
        {
            case [ArbiterFollower.Path]:
                await SynchronizeArbitersAsync(cancellation);
                return [];
            case [RestoreHold.Path, RestoreHold.Pause]:
                Volatile.Write(ref _pausedAt, _context.Time.GetTimestamp());
                return [];
            case [RestoreHold.Path, RestoreHold.Begin, var hold]:
                RestoreHold.Add(_directory, Finding.Printable(hold));
                _context.RequestRestart($"{RestoreHold.FindRestorer(_directory)} restores the cluster from a backup");
                return [];
            case [RestoreHold.Path, RestoreHold.End, ..] when RestoreHold.Find(_directory) is null:
                // The request to stop has not arrived. One that is stopping is released once it is held.
                Volatile.Write(ref _pausedAt, 0);
                return [];
            default:
                return await RespondToAnyAsync(path, cancellation);
        }
    }

    /// <summary>For the API's clients that may read the path. No request decides anything.</summary>
    public async Task<byte[]?> RespondToClientAsync(string path, CancellationToken cancellation) =>
        path.Split('/') switch
        {
            [StatusPage.Path] => Encoding.UTF8.GetBytes((await Status.ReadAsync(cancellation)).ToJson()),
            [CheckPages.Root, CheckPages.Api] => CheckPages.Write(await _apiCheck.GetAsync(cancellation)),
            [CheckPages.Root, CheckPages.Work] => CheckPages.Write(await _workCheck.GetAsync(cancellation)),
            [CheckPages.Root, CheckPages.Offer, .. var echoes] => CheckPages.Write(await _services.OfferAsync(echoes)),
            [CheckPages.Root, CheckPages.Withdraw, var name] => CheckPages.Write(await _services.WithdrawAsync(name)),
            _ => await RespondToAnyAsync(path, cancellation),
        };

    /// <summary>For masters that call a node's port themselves.</summary>
    public async Task<byte[]?> ObeyMasterAsync(string path) =>
        path.Split('/') switch
        {
            [RestoreHold.Path, RestoreHold.Follow, var server, var text]
                when GenerationHeader.TryParse(text, out long began) =>
                await FollowMasterAsync(Uri.UnescapeDataString(server), began),
            _ => null,
        };

    /// <summary>The paths of all ways in. None of them decides anything.</summary>
    public async Task<byte[]?> RespondToAnyAsync(string path, CancellationToken cancellation) => path.Split('/') switch
    {
        [MachineReport.Path] => (await _report.GetAsync(cancellation)).ToPage(),
        [SupportPages.Root, ..] => await new SupportPages(_directory, _context.Time).RespondAsync(path, cancellation),
        [MachineNames.Path, var name] => await DescribeNameAsync(Uri.UnescapeDataString(name)),
        [var root, .. var rest] when PlanKind.Rollouts.FirstOrDefault(each => each.Path == root) is { } kind =>
            await RespondOnRolloutAsync(kind, rest, cancellation),
        _ => null,
    };

    private async Task<byte[]?> RespondOnRolloutAsync(PlanKind kind, string[] path, CancellationToken cancellation)
    {
        bool isUpgrade = kind == PlanKind.Upgrade;
        switch (path)
        {
            case [RolloutPaths.Notice, var version]:
                (isUpgrade ? _upgrades.Loop : _settings?.Loop)?.Notify(version);
                return (await _report.GetAsync(cancellation)).ToPage();
            case [RolloutPaths.Order, var name] when isUpgrade && PlansOf(kind) is { } plans:
                return (await plans.ReadAsync(cancellation)).Plan?.OrderFor(name) is { } order
                    ? JsonSerializer.SerializeToUtf8Bytes(order, RolloutJson.Default.RolloutOrder)
                    : [];
            case [RolloutPaths.Order, var name] when PlansOf(kind) is { } plans:
                SettingsOrder own = SettingsOrder.Of(await plans.ReadAsync(cancellation), name).ForNodes(SharedFlags);
                return JsonSerializer.SerializeToUtf8Bytes(own, RolloutJson.Default.SettingsOrder);
            case [RolloutPaths.File, var hash, var text]
                when isUpgrade && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long offset):
                return _upgrades.ReadPiece(hash, offset);
            default:
                return null;
        }
    }

    private ApiClient RequireAdmin() => Admin ?? throw new IOException("it is starting");

    private RolloutStore? PlansOf(PlanKind kind) => _values is { } store ? new(store, kind) : null;

    private async Task<byte[]?> DescribeNameAsync(string name)
    {
        try
        {
            return Admin is { } admin
                ? await MachineNames.DescribeAsync(name, _store?.Roster.Members ?? [], admin)
                : null;
        }
        catch (ApiException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>Does what <c>keelson reconnect</c> does. The node still checks that master's certificate.</summary>
    private async Task<byte[]?> FollowMasterAsync(string server, long began)
    {
        if (!IPText.TryParseEndPoint(server, out _) || MachineFile.Find(_directory) is null)
        {
            return null;
        }

        // A copy of the cluster has its keys, and must not take the nodes of masters that work without it.
        string[] known = HintFile.Masters.Read(_directory);
        string[]?[] lists = await Task.WhenAll(known.Except([server]).Select(ListServersAsync));
        if (Array.Exists(lists, servers => servers?.Contains(server) == false))
        {
            return null;
        }

        FollowedGeneration.Write(_directory, began);
        if (!known.Contains(server))
        {
            HintFile.Contacts.Write(_directory, [server]);
        }

        return [];
    }

    /// <summary>The API servers of a master's cluster; null if that does not work.</summary>
    private async Task<string[]?> ListServersAsync(string master)
    {
        (string[]? servers, _) = await new ServerSurvey(_directory, MasterTimeout, _context.Time).ReadAsync(
            master,
            MachineRole.Node,
            static async (client, deadline) => ServerFollower
                .ServersOf(await client.FindAsync<Endpoints>("default", "kubernetes", deadline))
                .Select(static endpoint => $"{endpoint}").ToArray());
        return servers;
    }

    private async Task<MachineReport> ReadReportAsync()
    {
        Task<string?> vote = FindVoteObstacleAsync();
        MachineReport report = await OwnReport.ReadAsync(_directory, _name, _role, _context.Time);
        return report with
        {
            VoteObstacle = await vote,
            Unreached = _store?.ListUnreached(),
            Tunnels = Tunnels?.ListNodes(),
            TunnelLacks = Tunnels?.ListLacks(),
            AwaitsEncryption = WantsEncryption && !SecretsKeyFile.Encrypts(_directory),
            UpgradeExclusion = _upgrades.Exclusion,
            Upgrade = _upgrades.Progress,
            TakesSettings = _settings is not null,
            Settings = _settings?.Progress,
        };
    }

    private async Task<string?> FindVoteObstacleAsync()
    {
        if (!HasMember)
        {
            return null;
        }

        return _store is { } store ? await store.FindVoteObstacleAsync() : "it is starting, or waits for a majority";
    }
}
