using System.Net;
using System.Text.RegularExpressions;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Failover;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Manifests;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Keelson.Objects;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>Collects the facts about a machine and its cluster. No error stops it.</summary>
/// <param name="timeout">The time limit of each query. Independent queries run concurrently.</param>
internal sealed partial class MachineSurvey(string directory, TimeSpan timeout, TimeProvider time)
{
    private readonly ServerSurvey _servers = new(directory, timeout, time);

    /// <summary>Whether this process runs the machine, so that it need not be searched for.</summary>
    public bool IsInside { get; init; }

    /// <summary>What the other machines are asked for. Its response is their report.</summary>
    public string ReportPath { get; init; } = MachineReport.Path;

    /// <summary>Nodes that it rejects are left out of the machines.</summary>
    public Func<string, bool> AsksNode { get; init; } = static _ => true;

    /// <summary>The nodes that are asked also if they are not ready, which may cost a timeout for each.</summary>
    public Func<string, bool> AsksDownNode { get; init; } = static _ => false;

    /// <summary>Whether the machines also try what users need, which starts a sandbox on each node.</summary>
    public bool Checks { get; init; }

    /// <summary>The facts that the machine's own files and sockets give.</summary>
    /// <exception cref="IOException">The directory does not belong to a machine.</exception>
    public async Task<MachineFacts> ReadOwnAsync()
    {
        MachineFile? machine = MachineDirectory.Read(directory);
        ClusterSettings cluster = MachineDirectory.ReadSettings(directory);
        return new MachineFacts
        {
            Directory = directory,
            Machine = machine,
            Now = time.GetUtcNow(),
            Process = IsInside ? ProcessSurvey.Read(Environment.ProcessId) : ProcessSurvey.Find(directory),
            DiskFreeBytes = DiskSpace.Of(directory).FreeBytes,
            Inodes = NativeFiles.InodesOf(directory),
            IsInstalled = DataDirectories.FindInstalled() == directory,
            StartArguments = [.. MachineLife.In(directory).Read().LastCommand ?? []],
            NewAddress = machine?.PreferredAddress is null || AddressChoice.IsOwn(machine.Address)
                ? null
                : AddressChoice.FindByRoute(machine, directory) ?? "none",
            HasOwnRuntime = HintFile.Runtime.Read(directory) is [OwnContainerd.Socket],
            RuntimeError = HintFile.Runtime.Read(directory) is [{ Length: > 0 } socket]
                ? await ContainerRuntimes.FindErrorAsync(socket, timeout, time, CancellationToken.None)
                : null,
            Certificates = CertificateSurvey.Read(directory, machine, cluster),
            ImageErrors = HintFile.ImageErrors.Read(directory),
            Troubles = Troubles.ReadAll(directory),
            IsCopy = machine is not null && HintFile.Copy.IsIn(directory),
            Verdict = StoreNotes.FindVerdict(directory),
            HeldBy = RestoreHold.FindRestorer(directory),
            Disk = StoreNotes.ReadDisk(directory, time.GetUtcNow()),
            IsRotating = HintFile.RotationKey.IsIn(directory),
            Manifests = ManifestResult.ReadAll(directory),
            Backups = ReadBackups(),
            VolumeFolder = VolumeFolder.Find(directory),
            WireGuard = PeerReport.Find(Path.Combine(directory, "node")),
            Vxlan = VxlanReport.Find(Path.Combine(directory, "node")),
            ContinuousBackup = await BackupLag.ReadAsync(directory, timeout),
        };
    }

    /// <exception cref="IOException">The directory does not belong to a machine.</exception>
    public async Task<MachineFacts> RunAsync()
    {
        MachineFacts facts = await AskAsync();
        var checks = new CheckSurvey(facts, time) { AsksNode = AsksNode };
        return Checks ? facts with { Checks = await checks.RunAsync() } : facts;
    }

    private async Task<MachineFacts> AskAsync()
    {
        MachineFacts facts = await ReadOwnAsync();
        ClusterSettings cluster = MachineDirectory.ReadSettings(directory);
        if (facts.HeldBy is not null)
        {
            return facts;
        }

        if (facts.IsArbiter)
        {
            // An arbiter has no credentials for the API.
            var survey = new StoreSurvey(directory, facts.Machine, cluster, timeout, time);
            return facts with { Store = await survey.RunAsync() };
        }

        if (facts.IsNode)
        {
            long followed = FollowedGeneration.Read(directory);
            ServerFacts[] servers = await QueryAsNodeAsync(facts.Machine!, facts);
            ServerFacts[] former = Array.FindAll(servers, server => server.GenerationBegan < followed);
            facts = facts with
            {
                Servers = [.. servers.Except(former)],
                FormerServers = [.. former.Select(static server => server.Address)],
            };
            facts = facts with { Offline = await OfflineFacts.FindAsync(facts, timeout, time) };
            return await ReadObjectsAsync(facts, cluster);
        }

        facts = await ReadRemovalsAsync(await ReadObjectsAsync(await QueryAsMasterAsync(facts, cluster), cluster));
        var others = new ClusterSurvey(facts, cluster, timeout, time)
        {
            ReportPath = ReportPath,
            AsksNode = AsksNode,
            AsksDownNode = AsksDownNode,
        };
        return await ReadPoliciesAsync(await ReadVolumesAsync(await others.RunAsync()), cluster);
    }

    private async Task<MachineFacts> ReadRemovalsAsync(MachineFacts facts)
    {
        if (ReportPath != MachineReport.Path || facts is not { Machine: not null, Unknown: null }
            || facts.Servers.FirstOrDefault(MayServe) is not { } server)
        {
            return facts;
        }

        // A server of an earlier release has no records, and one that does not respond has a finding of its own.
        (RemovalFacts? removals, _) = await _servers.ReadAsync(
            server.Address, UserOf(facts), (client, end) => RemovalFacts.ReadAsync(client, directory, end));
        return facts with { Removals = removals };
    }

    private async Task<MachineFacts> ReadPoliciesAsync(MachineFacts facts, ClusterSettings cluster)
    {
        if (ReportPath != MachineReport.Path || facts.Servers.FirstOrDefault(MayServe) is not { } server)
        {
            return facts;
        }

        // A server that does not respond has a finding of its own.
        (PolicyFacts? policies, _) = await _servers.ReadAsync(
            server.Address,
            UserOf(facts),
            (client, end) => PolicyFacts.ReadAsync(
                client,
                cluster.Flags,
                facts.Nodes,
                () => ListAsync(client, "", static (Objects.NetworkingV1.NetworkPolicy each) => each, end),
                end));
        return facts with { Policies = policies };
    }

    /// <summary>The volumes are read after the directories, so that a new one does not pass for an orphan.</summary>
    private async Task<MachineFacts> ReadVolumesAsync(MachineFacts facts)
    {
        if (ReportPath != MachineReport.Path || facts.Servers.FirstOrDefault(MayServe) is not { } server)
        {
            return facts;
        }

        (List<(string Name, BoundDirectory? Bound)>? volumes, _) = await _servers.ReadAsync(
            server.Address,
            UserOf(facts),
            static (client, end) => ListAsync(
                client, "", static (PersistentVolume each) => (each.Metadata.Name, BoundDirectory.Of(each)), end));
        return facts with
        {
            VolumeNames = volumes?.Select(static volume => volume.Name).ToHashSet(),
            BoundDirectories = [.. volumes?.Select(static volume => volume.Bound).OfType<BoundDirectory>() ?? []],
        };
    }

    private async Task<MachineFacts> ReadObjectsAsync(MachineFacts facts, ClusterSettings cluster)
    {
        string selector = facts.IsNode ? $"metadata.name={facts.Machine!.Name}" : "";
        if (facts.Servers.OrderBy(static server => !server.IsReady).FirstOrDefault(MayServe) is not { } ready)
        {
            return facts with { Unknown = new("no API server is ready") };
        }

        (MachineFacts? whole, QueryFailure? error) = await _servers.ReadAsync(
            ready.Address,
            UserOf(facts),
            async (client, deadline) => facts with
            {
                Servers = facts.IsNode ? await DropFormerAsync(client, facts.Servers, deadline) : facts.Servers,
                Nodes = await ListAsync<Node, NodeFacts>(client, selector, NodeFacts.Of, deadline),
                Leases =
                    await Task.WhenAll(
                        ElectionsOf(facts, cluster).Select(entry => ReadLeaseAsync(client, entry, deadline))),
            });
        return whole ?? facts with { Unknown = error! with { Text = $"{ready.Address} does not show them ({error})" } };
    }

    /// <summary>A server without its KMS plugin may still show nodes and leases.</summary>
    private static bool MayServe(ServerFacts server) => server.IsReady || server.Reason is not null;

    private static MachineRole UserOf(MachineFacts facts) => facts.IsNode ? MachineRole.Node : MachineRole.Master;

    private Task<ServerFacts[]> QueryAllAsync(IEnumerable<string> servers, MachineFacts facts) =>
        Task.WhenAll(servers.Select(server => _servers.QueryAsync(server, UserOf(facts))));

    private static IEnumerable<(string Work, string Lease)> ElectionsOf(MachineFacts facts, ClusterSettings cluster)
    {
        bool holdsElections = facts.Machine is { IsMaster: true } || cluster.StoreUrls is not null;
        if (holdsElections && cluster.HasControllers)
        {
            yield return ("controllers", Elections.ControllersLease);
        }

        if (holdsElections && cluster.HasScheduler)
        {
            yield return ("scheduler", Elections.SchedulerLease);
        }
    }

    /// <summary>
    /// A node also remembers masters that have moved or left. And it needs only one way to each that runs: the master's
    /// own address, its public one, or a load balancer.
    /// </summary>
    private async Task<ServerFacts[]> DropFormerAsync(
        ApiClient client, IReadOnlyList<ServerFacts> servers, CancellationToken deadline)
    {
        Endpoints? endpoints = await client.FindAsync<Endpoints>("default", "kubernetes", deadline);
        Dictionary<IPAddress, IPAddress> shown = PublicAddresses.Read(endpoints?.Metadata);
        IPEndPoint[] running = [.. ServerFollower.ServersOf(endpoints)];
        string[][] ways = Array.ConvertAll<IPEndPoint, string[]>(
            running,
            own => [$"{own}", $"{new IPEndPoint(shown.GetValueOrDefault(own.Address, own.Address), own.Port)}"]);
        string[] responding = [.. from server in servers where server.Error is null select server.Address];
        bool hasBalancer = HintFile.Detour.Read(directory).Intersect(responding)
            .Except(ways.SelectMany(static way => way)).Any();
        // Of the two addresses of a master that responds at one or none, only one is shown.
        string[] wanted =
        [
            .. from way in ways
               let first = way.Intersect(responding).FirstOrDefault()
               where first is not null || !hasBalancer
               select first ?? way[^1],
        ];
        string[] others = [.. responding.Except(ways.SelectMany(static way => way))];
        return [.. servers.Where(server => wanted.Contains(server.Address) || others.Contains(server.Address))];
    }

    private static async Task<LeaseFacts> ReadLeaseAsync(
        ApiClient client, (string Work, string Lease) election, CancellationToken deadline)
    {
        LeaseSpec? spec = (await client.FindAsync<Lease>("kube-system", election.Lease, deadline))?.Spec;
        return new LeaseFacts(
            election.Work,
            Elections.MachineOf(spec?.HolderIdentity ?? ""),
            (spec?.RenewTime ?? DateTimeOffset.UnixEpoch).AddSeconds(spec?.LeaseDurationSeconds ?? 0));
    }

    public static async Task<List<TFacts>> ListAsync<TObject, TFacts>(
        ApiClient client, string selector, Func<TObject, TFacts> describe, CancellationToken deadline)
        where TObject : KubernetesObject, IDescribedKind =>
        await client.EnumerateAsync<TObject>("", selector, deadline).Select(describe).ToListAsync(deadline);

    private BackupFacts? ReadBackups()
    {
        try
        {
            return BackupResult.Find(directory) is { } last ? new(last.Folder.Folder, last.Newest, last.Error) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new(HintFile.Backups.Read(directory)[0], null, exception.Message);
        }
    }

    /// <summary>
    /// Prefers the masters that the node has discovered to the configured master, which may have left long ago. But
    /// that may be the only way: a master behind a NAT need not announce a public address.
    /// </summary>
    private async Task<ServerFacts[]> QueryAsNodeAsync(MachineFile node, MachineFacts facts)
    {
        if (HintFile.Masters.Read(directory) is not [_, ..] masters)
        {
            return await QueryAllAsync(node.Servers, facts);
        }

        string[] known = [.. masters.Union(HintFile.Detour.Read(directory)).Union(HintFile.Contacts.Read(directory))];
        ServerFacts[] servers = await QueryAllAsync(known, facts);
        if (servers.Any(static server => server.Error is null))
        {
            return servers;
        }

        ServerFacts[] configured = await QueryAllAsync(node.Servers.Except(known), facts);
        return [.. servers, .. configured.Where(static server => server.Error is null)];
    }

    private async Task<MachineFacts> QueryAsMasterAsync(MachineFacts facts, ClusterSettings cluster)
    {
        string kubeconfig = Path.Combine(directory, "admin.kubeconfig");
        // A master that has joined writes that file only once it has run.
        string own = File.Exists(kubeconfig)
            && Server().Match(await File.ReadAllTextAsync(kubeconfig)) is { Success: true } match
            ? match.Groups[1].Value
            : $"{new UriBuilder { Host = facts.Machine?.Address ?? "127.0.0.1" }.Host}:{cluster.ApiPort}";
        Task<ServerFacts> query = _servers.QueryAsync(own, UserOf(facts));
        var survey = new StoreSurvey(directory, facts.Machine, cluster, timeout, time) { ReportPath = ReportPath };
        StoreFacts store = await survey.RunAsync();
        // A dead server's key expires within seconds, but its store member remains.
        string HostOf(string server) => server[..server.LastIndexOf(':')];
        string[] live = facts.Machine is null ? [] : [.. survey.Servers];
        IEnumerable<string> others = live
            .Concat(survey.Hosts.Except(live.Select(HostOf)).Select(host => host + own[own.LastIndexOf(':')..]))
            .Except([own]).Order(StringComparer.Ordinal);
        ServerFacts[] rest = await QueryAllAsync(others, facts);
        return facts with
        {
            Store = store,
            Servers = [await query with { IsOwn = true }, .. rest],
            Differences = survey.Differences,
        };
    }

    [GeneratedRegex(@"server: *https://(\S+:\d+)")]
    private static partial Regex Server();
}
