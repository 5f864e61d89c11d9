using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.Failover;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Stores;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Membership;

/// <summary>The master that runs on a data directory, for commands run on the same machine.</summary>
/// <param name="Admin">A client of its API server.</param>
internal sealed record LocalMaster(string Directory, MachineFile Machine, ApiClient Admin, TimeProvider Time)
{
    /// <summary>Why there is no join command while <see cref="MachineFile.LacksAddress"/> holds.</summary>
    public const string NoAddress = "this master has no default route, and no single address that others could reach "
        + $"it at. Connect it to its network, or name its address there with {FlagNames.AdvertiseAddress}";

    private static readonly TimeSpan VirtualAddressTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Otherwise the store is a cluster of its own, such as an etcd.</summary>
    public bool HasMember => Machine.Cluster.StoreUrls is null;

    /// <summary>
    /// Whether join commands name this master, and not a virtual IP that a former one may hold. They also do while a
    /// master from before a restore has not rejoined.
    /// </summary>
    public bool NamesOwnAddress { get; init; }

    /// <exception cref="IOException">The directory does not belong to a master which others can reach.</exception>
    public static LocalMaster Open(string directory, TimeProvider time)
    {
        string kubeconfig = Path.Combine(directory, "admin.kubeconfig");
        return MachineFile.Find(directory) switch
        {
            { IsMaster: true } machine => new(directory, machine, ApiClient.FromKubeconfig(kubeconfig), time),
            { } node => throw node.RefuseAsNoMaster(directory),
            _ => throw new IOException(File.Exists(kubeconfig)
                ? $"the cluster in {directory} listens on this machine only: start it with "
                    + "`keelson up --bind-address 0.0.0.0`, so that others can reach it"
                : $"there is no cluster in {directory}: name the directory of `keelson up` with --data-dir"),
        };
    }

    /// <summary>None if the store is external.</summary>
    public async Task<IReadOnlyList<Member>> ListMembersAsync()
    {
        using var members = new StoreMembers(Directory, Time);
        return HasMember ? await members.ListAsync() : [];
    }

    /// <summary>Why no join command would work at this master; null if one would.</summary>
    public async Task<string?> FindJoinObstacleAsync()
    {
        Uri own = ConfigurationFiles.ReadKubeconfig(Path.Combine(Directory, "admin.kubeconfig"), null).Server;
        return await JoinConnection.RejectsAnonymousAsync($"{own.Host}:{own.Port}", Time)
            ? $"this master {JoinConnection.NoAnonymous}"
            : null;
    }

    /// <summary>Creates a token, and returns the command with which another machine joins.</summary>
    /// <param name="ttl">Zero for a token that never expires.</param>
    public async Task<string> CreateJoinCommandAsync(SharedFlags shared, MachineRole role, TimeSpan ttl)
    {
        ClusterInfo info = await OpenClusterAsync(shared);
        MasterSecrets? secrets = role == MachineRole.Node ? null : await ReadSecretsAsync(shared, role);
        byte[] key = RandomNumberGenerator.GetBytes(MasterSecrets.KeyBytes);
        string token = await new JoinTokens(Admin).CreateAsync(
            role, ttl == TimeSpan.Zero ? null : Time.GetUtcNow() + ttl, secrets?.Encrypt(key));
        return await DescribeJoinAsync(info, role, token)
            + (secrets is not null ? $" --{role.Noun()} --key {Convert.ToHexStringLower(key)}" : "");
    }

    /// <summary>The command for nodes that <c>keelson setup</c> prints, and when its token expires.</summary>
    public async Task<(string Command, DateTimeOffset End)> FindSetupCommandAsync(SharedFlags shared, TimeSpan ttl)
    {
        ClusterInfo info = await OpenClusterAsync(shared);
        (string token, DateTimeOffset end) =
            await new JoinTokens(Admin).FindOrCreateForSetupAsync(Time.GetUtcNow(), ttl);
        return (await DescribeJoinAsync(info, MachineRole.Node, token), end);
    }

    private async Task<ClusterInfo> OpenClusterAsync(SharedFlags shared)
    {
        if (HintFile.RotationKey.IsIn(Directory))
        {
            throw new IOException("a rotation of the cluster's keys is under way: finish it with `keelson rotate`");
        }

        if (Machine.LacksAddress)
        {
            throw new IOException(NoAddress);
        }

        ClusterInfo info = ClusterInfo.Read(Directory) with
        {
            NodeFlags = shared.ForNodes(Machine.Flags),
            Ranges = Machine.Cluster.Ranges,
        };
        await new JoinTokens(Admin).OpenClusterAsync(info.ToConfigMap(Machine.Cluster.ServerFor(Machine.Servers[0])));
        return info;
    }

    private async Task<string> DescribeJoinAsync(ClusterInfo info, MachineRole role, string token)
    {
        string server = Machine.Cluster.ServerFor(Machine.Servers[0]);
        string command = MachineLife.In(Directory).Read().IsSetUp ? "keelson setup join" : "keelson join";
        bool namesOwn = NamesOwnAddress || new FormerCluster(Directory).ListMembers(Time.GetUtcNow()).Length > 0
            || (server != Machine.Servers[0] && await IsOfOtherClusterAsync(server, token));
        string servers = namesOwn ? Machine.Servers[0] : server;
        if (role == MachineRole.Node && Machine.PublicServer is { } shown)
        {
            // Many routers do not offer their public address to their own network, so the line has both.
            servers = $"{shown},{servers}";
        }

        return $"{command} {servers} --token {token} --ca-hash {info.Hash}";
    }

    /// <summary>Whether the server at the virtual IP responds, and does not know a token that was just made.</summary>
    private async Task<bool> IsOfOtherClusterAsync(string server, string token)
    {
        var access = new ClientOptions
        {
            Kubeconfig = Path.Combine(Directory, "admin.kubeconfig"),
            Servers = new ApiServers(server),
        };
        using var timeout = new CancellationTokenSource(VirtualAddressTimeout, Time);
        try
        {
            return !await new JoinTokens(ApiClient.Connect(access)).HasAsync(token, timeout.Token);
        }
        catch (Exception exception)
            when (exception is OperationCanceledException || ApiException.IsFailedRequest(exception))
        {
            // The address may be moving between masters, and silence proves nothing.
            return false;
        }
    }

    private async Task<MasterSecrets> ReadSecretsAsync(SharedFlags shared, MachineRole role)
    {
        IEnumerable<Uri> urls = from member in await ListMembersAsync() from url in member.PeerURLs select new Uri(url);
        string[] members = [.. urls.Select(url => $"{url.Host}:{url.Port}")];
        ulong? cluster = IdentityFile.FindCluster(Path.Combine(Directory, "store"));
        if (role == MachineRole.Master)
        {
            return MasterSecrets.Read(shared, Directory, Machine, members) with
            {
                StoreCluster = cluster,
                IsDrill = MachineLife.In(Directory).Read().IsDrill,
            };
        }

        if (!HasMember)
        {
            throw new IOException(
                "this cluster's store is external, so its masters need no arbiter; `keelson store --arbiter` is one "
                + "for a Keelson store");
        }

        return new MasterSecrets(
            ArbiterFiles.Create(name => File.ReadAllText(Path.Combine(Directory, "pki", name)), Time.GetUtcNow()),
            Machine.Cluster.Flags.Named(FlagNames.PeerPort, FlagNames.AutoReplace).ToWords(),
            members)
        {
            StoreCluster = cluster,
        };
    }
}
