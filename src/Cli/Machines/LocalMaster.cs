using Keelson.Cli.Tools;
using Keelson.Client;
using Keelson.Etcd;

namespace Keelson.Cli.Machines;

/// <summary>The master that runs on a data directory, for commands run on the same machine.</summary>
/// <param name="Directory">Its data directory.</param>
/// <param name="Machine">What that says.</param>
/// <param name="Admin">A client of its API server.</param>
internal sealed record LocalMaster(string Directory, MachineFile Machine, ApiClient Admin)
{
    /// <summary>Otherwise the store is a cluster of its own, such as an etcd.</summary>
    public bool HasMember => SharedFlags.Find(Machine.Flags, RemoteStoreFlags.EndpointsOfUp) is null;

    /// <exception cref="IOException">The directory is not that of a master which others can reach.</exception>
    public static LocalMaster Open(string directory)
    {
        string kubeconfig = Path.Combine(directory, "admin.kubeconfig");
        return MachineFile.Find(directory) switch
        {
            { IsMaster: true } machine => new LocalMaster(directory, machine, ApiClient.FromKubeconfig(kubeconfig)),
            { } node => throw new IOException(
                $"{directory} is that of the node {node.Name}: type this on a master, such as {node.Servers[0]}"),
            _ => throw new IOException(File.Exists(kubeconfig)
                ? $"the cluster in {directory} listens on this machine only: start it with "
                    + "`keelson up --bind-address 0.0.0.0`, so that others can reach it"
                : $"there is no cluster in {directory}: name the directory of `keelson up` with --data-dir"),
        };
    }

    /// <summary>None if the store is external.</summary>
    public async Task<IReadOnlyList<Member>> ListMembersAsync()
    {
        using var members = new StoreMembers(Directory);
        return HasMember ? await members.ListAsync() : [];
    }
}
