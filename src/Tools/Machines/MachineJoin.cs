using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Membership;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Machines;

/// <summary>Makes this machine a member of a cluster, unless it is one already.</summary>
internal sealed class MachineJoin(MachineSettings settings, SharedFlags shared)
{
    private const string TokenAdvice = "`keelson token create` on a master prints the join command";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    private readonly string _directory = settings.DataDirectory;
    private readonly JoinRequest _request = settings.Join!;

    /// <returns>The settings with what the machine inherits.</returns>
    public async Task<MachineSettings> RunAsync()
    {
        string[] masters = _request.ParseMasters();
        var life = MachineLife.In(_directory);
        life.Settle(new MachineCommand.Join(settings.Role, masters.Length > 0), Console.Error.WriteLine);
        using IDisposable held = life.Hold();
        SpareSpace.ReleaseIfNeeded(_directory);
        MachineFile? machine = MachineFile.Find(_directory);
        await RequireSameClusterAsync(machine);
        if (settings.Name is { } name && string.IsNullOrWhiteSpace(name))
        {
            throw new IOException($"{FlagNames.NodeName} takes a name, or is left out for the host's");
        }

        if (machine is null)
        {
            machine = await CreateJoin().RunAsync(
                _directory, settings.Name ?? MachineSettings.HostName, settings.Address, shared, TimeProvider.System);
            await Console.Out.WriteLineAsync(
                $"joining as the {settings.Role.Noun()} {machine.Name} at {machine.Address}");
        }
        else if (machine.Role == MachineRole.Node && masters.Length > 0)
        {
            machine = ClusterJoin.Renew(_directory, machine, masters, _request.Token);
        }
        else if (machine.IsArbiter && _request.Key is not null
            && IdentityFile.FindOrigin(Path.Combine(_directory, "store")) is null)
        {
            await RenewArbiterAsync();
        }

        if (settings.Name is { } chosen && chosen != MachineDirectory.FindName(_directory) && chosen != machine.Name)
        {
            await MachineNames.RequireFreeAsync(_directory, machine, chosen, TimeProvider.System);
        }

        machine = AddressChoice.Update(_directory, machine, settings.Address, Console.Out);
        life.TryChange(record => record with { LastCommand = settings.StartArguments }, Console.Error.WriteLine);
        return machine.IsMaster ? PrepareMaster(machine) : Inherit(machine);
    }

    public MachineSettings Inherit(MachineFile machine) => settings with
    {
        Inherited =
        [
            .. DefaultsOf(machine),
            new(FlagNames.NodeName, machine.Name),
            .. machine.IsArbiter ? [] : FindRuntime(),
            .. machine.Cluster.Flags,
        ],
    };

    private MachineSettings PrepareMaster(MachineFile machine)
    {
        if (_request.Dropped.Count > 0)
        {
            machine = InheritedFlags.Drop(shared, machine, _request.Dropped);
            machine.Write(_directory);
        }

        MachineSettings joined = Inherit(machine);
        InheritedFlags.RequireFiles(shared, _directory, machine, joined.Merged);
        return joined;
    }

    /// <summary>A directory belongs to one cluster until it leaves. That cluster may have new CAs by now.</summary>
    private async Task RequireSameClusterAsync(MachineFile? machine)
    {
        if (machine is null || _request.CAHash is not { } hash)
        {
            return;
        }

        bool hasSameCAs = hash.Equals(ClusterInfo.Read(_directory).Hash, StringComparison.OrdinalIgnoreCase);
        if (hasSameCAs && !(machine.Role == MachineRole.Node && await IsCertificateRefusedAsync()))
        {
            return;
        }

        if (machine.Role != MachineRole.Node
            || !await CreateJoin().TryReturnAsync(_directory, machine, hasSameCAs, TimeProvider.System))
        {
            throw new IOException(
                $"{_directory} has joined another cluster, or was removed from this one before it got new CAs: name "
                + "another --data-dir, or clear it with `keelson leave --force`. If only this line is from before a "
                + "rotation of the CAs, leave out its token, hash and key");
        }

        await Console.Out.WriteLineAsync(
            $"the node {machine.Name} {(hasSameCAs ? "asks for a new certificate" : "has the cluster's new CAs")}");
    }

    /// <summary>An earlier line may have given an arbiter a revoked certificate, with which it never got in.</summary>
    private async Task RenewArbiterAsync()
    {
        try
        {
            ArbiterFiles.Install(_directory, (await CreateJoin().OpenSecretsAsync(TimeProvider.System)).Files);
        }
        catch (IOException exception)
        {
            await Console.Error.WriteLineAsync($"the arbiter keeps its certificate: {exception.Message}");
        }
    }

    /// <summary>
    /// A restore from before an unfinished rotation leaves a node that trusts the masters, with a certificate of a CA
    /// that they do not know. Only their refusal counts, so the node's first line still starts it while they are down.
    /// </summary>
    private async Task<bool> IsCertificateRefusedAsync()
    {
        if (_request.Token is null || _request.ParseMasters() is not [var master, ..])
        {
            return false;
        }

        using var links = new MachineLinks(_directory, MachineRole.Node);
        (bool isRefused, _) = await TimedQuery.RunAsync(ProbeTimeout, TimeProvider.System, async end =>
        {
            try
            {
                await links.AskMasterAsync(master, MachineNames.PathOf(MachineSettings.HostName), end);
                return false;
            }
            catch (HttpRequestException exception) when (exception.StatusCode == HttpStatusCode.Unauthorized)
            {
                return true;
            }
        });
        return isRefused;
    }

    public ClusterJoin CreateJoin()
    {
        static IOException Missing(string what) => new($"{what} is missing: {TokenAdvice}");

        if (_request.Masters is null)
        {
            throw Missing("the address of a master");
        }

        if (_request.Key is not null && settings.Role == MachineRole.Node)
        {
            throw new IOException(
                "--key is for masters and arbiters: add --master or --arbiter, or leave it out to join as a node");
        }

        return new ClusterJoin(
            _request.ParseMasters(),
            _request.Token ?? throw Missing("--token"),
            _request.CAHash ?? throw Missing("--ca-hash"),
            settings.Role == MachineRole.Node ? null : Convert.FromHexString(_request.Key ?? throw Missing("--key")))
        {
            IsArbiter = settings.IsArbiter,
            Report = Console.Error.WriteLine,
        };
    }

    private FlagSet DefaultsOf(MachineFile machine) => machine.Role switch
    {
        MachineRole.Master => DefaultsOfMaster(IPText.Parse(machine.Address)),
        MachineRole.Arbiter =>
            DefaultsOfMaster(IPText.Parse(machine.Address)).Named(FlagNames.BindAddress, FlagNames.AdvertiseAddress),
        _ => DefaultsOfNode(machine),
    };

    private FlagSet DefaultsOfNode(MachineFile machine)
    {
        string kubeconfig = Path.Combine(_directory, "node.kubeconfig");
        FlagSet defaults =
        [
            new("--kubeconfig", kubeconfig),
            new("--server", KnownMasters.ReadNamed(_directory, machine)),
            new("--client-ca-file", Path.Combine(_directory, ClusterInfo.NodeClientCAFile)),
            new("--root-dir", _directory),
            new(FlagNames.NodeIP, machine.Address),
            new(FlagNames.TakeOver, "false"),
        ];
        string bootstrap = Path.Combine(_directory, OwnFiles.BootstrapKubeconfig);
        // A node that has neither file then says that it needs a new token.
        return File.Exists(bootstrap) || !File.Exists(kubeconfig)
            ? [new("--bootstrap-kubeconfig", bootstrap), .. defaults]
            : defaults;
    }

    /// <summary>Unlike a first master, a master that joins is never somebody's workstation.</summary>
    private FlagSet DefaultsOfMaster(IPAddress address)
    {
        IPAddress any = address.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        return
        [
            new(FlagNames.DataDirectory, _directory),
            new(FlagNames.BindAddress, $"{(IPAddress.IsLoopback(address) ? address : any)}"),
            new(FlagNames.AdvertiseAddress, $"{address}"),
            new(FlagNames.KeepPods, "true"),
            new("--eviction-hard", MachineSettings.ServerEviction),
            new("--image-gc-high-threshold", $"{MachineSettings.ServerImagePercent}"),
        ];
    }

    /// <summary>The runtime of the last start counts even while it is down, and has no socket.</summary>
    private IEnumerable<GivenFlag> FindRuntime() => ContainerRuntimes.DefaultSockets.Where(Path.Exists)
        .Concat(ContainerRuntimes.DefaultSockets.Intersect(HintFile.Runtime.Read(_directory))).Take(1)
        .Select(static path => new GivenFlag(FlagNames.Runtime, path));
}
