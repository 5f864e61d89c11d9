using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Stores;

namespace Keelson.Hosting.Membership;

/// <summary>The master that runs on a data directory, for commands run on the same machine.</summary>
/// <param name="Admin">A client of its API server.</param>
internal sealed record LocalMaster(string Directory, MachineFile Machine, ApiClient Admin, TimeProvider Time)
{
    /// <summary>Otherwise the store is a cluster of its own, such as an etcd.</summary>
    public bool HasMember => Machine.Cluster.StoreUrls is null;

    /// <exception cref="IOException">The directory does not belong to a master which others can reach.</exception>
    public static LocalMaster Open(string directory, TimeProvider time)
    {
        string kubeconfig = Path.Combine(directory, "admin.kubeconfig");
        return MachineFile.Find(directory) switch
        {
            { IsMaster: true } machine => new(directory, machine, ApiClient.FromKubeconfig(kubeconfig), time),
            { } node => throw new IOException(
                $"{directory} belongs to the node {node.Name}: run this on a master, such as {node.Servers[0]}"),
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

    /// <summary>Creates a token, and returns the command with which another machine joins.</summary>
    /// <param name="ttl">Zero for a token that never expires.</param>
    public async Task<string> CreateJoinCommandAsync(SharedFlags shared, bool isForMaster, TimeSpan ttl)
    {
        if (HintFile.RotationKey.IsIn(Directory))
        {
            throw new IOException("a rotation of the cluster's keys is under way: finish it with `keelson rotate`");
        }

        var tokens = new JoinTokens(Admin);
        ClusterInfo info = ClusterInfo.Read(Directory) with
        {
            NodeFlags = shared.ForNodes(Machine.Flags),
            Ranges = Machine.Cluster.Ranges,
        };
        string server = Machine.Cluster.ServerFor(Machine.Servers[0]);
        await tokens.OpenClusterAsync(info.ToConfigMap(server));
        byte[] key = RandomNumberGenerator.GetBytes(MasterSecrets.KeyBytes);
        string token = await tokens.CreateAsync(
            ttl == TimeSpan.Zero ? null : Time.GetUtcNow() + ttl,
            isForMaster ? (await ReadSecretsAsync(shared)).Encrypt(key) : null);
        string command = HintFile.SetUp.IsIn(Directory) ? "keelson setup join" : "keelson join";
        return $"{command} {server} --token {token} --ca-hash {info.Hash}"
            + (isForMaster ? $" --master --key {Convert.ToHexStringLower(key)}" : "");
    }

    private async Task<MasterSecrets> ReadSecretsAsync(SharedFlags shared)
    {
        IEnumerable<Uri> urls = from member in await ListMembersAsync() from url in member.PeerURLs select new Uri(url);
        return MasterSecrets.Read(shared, Directory, Machine, [.. urls.Select(url => $"{url.Host}:{url.Port}")]);
    }
}
