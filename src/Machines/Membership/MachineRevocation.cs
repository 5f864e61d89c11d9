using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Client.Machines;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.StoreServer.Membership;
using Member = Keelson.Etcd.Member;

namespace Keelson.Machines.Membership;

/// <summary>Makes all masters refuse a node's certificates and the tokens of its pods. It can be repeated.</summary>
internal sealed class MachineRevocation(LocalMaster master, string name, TextWriter output)
{
    /// <summary>Whether a node can have the name. Members of the store may have others.</summary>
    public bool IsNodeName => Names.FaultsOfSubdomain(name).Count == 0;

    /// <summary>The record of the machine, which outlasts <c>kubectl delete node</c>; null for none.</summary>
    public async Task<KnownMachine?> FindAsync()
    {
        try
        {
            return IsNodeName ? await new MachineRegister(master.Admin).FindAsync(name, default) : null;
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return null;
        }
    }

    /// <returns>False if this master runs an earlier release, which revokes nothing.</returns>
    public async Task<bool> TryRunAsync()
    {
        try
        {
            await new MachineRegister(master.Admin).RemoveAsync(name, default);
            return true;
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return false;
        }
    }

    /// <summary>A master that has lost the store is no endpoint of the API, but may still serve open watches.</summary>
    /// <param name="members">The store's.</param>
    /// <param name="leaving">The addresses of a master that is being removed, which is not asked.</param>
    /// <inheritdoc cref="RevocationCheck.RunAsync" path="/returns"/>
    public async Task<string[]> ConfirmAsync(IEnumerable<Member> members, IEnumerable<string> leaving)
    {
        static Uri UrlOf(string server) => new($"tcp://{server}");
        int port = UrlOf(master.Machine.Servers[0]).Port;
        IEnumerable<string> ofMembers =
            from member in members
            where member.Name.Length > 0 && !member.IsArbiter()
            select $"{new Uri(member.PeerURLs[0]).Host}:{port}";
        var check = new RevocationCheck(AskAsync, output, master.Time)
        {
            IsListed = async server => (await ListServersAsync()).Contains(server),
        };
        return await check.RunAsync((await ListServersAsync()).Concat(ofMembers)
            .DistinctBy(static server => UrlOf(server).Host).Where(server => !leaving.Contains(UrlOf(server).IdnHost)));
    }

    /// <summary>
    /// Deletes the pods that are still bound to the node, since it can no longer report their end. Their tokens then
    /// stay invalid when another machine takes the name.
    /// </summary>
    public async Task DeletePodsAsync()
    {
        var selection = new ListOptions { FieldSelector = $"spec.nodeName={name}" };
        await Task.WhenAll((await master.Admin.ListAsync<Pod>("", selection)).Items.Select(DeleteAsync));
    }

    private async Task DeleteAsync(Pod pod)
    {
        try
        {
            await master.Admin.DeleteAsync(
                pod, new DeleteOptions { GracePeriodSeconds = 0, Preconditions = new() { Uid = pod.Metadata.Uid } });
        }
        catch (ApiException refusal) when (refusal.IsNotFound || refusal.IsConflict)
        {
            // A controller has deleted or replaced it.
        }
    }

    private async Task<IEnumerable<string>> ListServersAsync() => ServerFollower
        .ServersOf(await master.Admin.FindAsync<Endpoints>("default", "kubernetes"))
        .Select(static server => $"{server}");

    /// <returns>False if the server keeps no records of machines.</returns>
    private async Task<bool> AskAsync(string server, CancellationToken cancellation)
    {
        var access = new ClientOptions
        {
            Kubeconfig = Path.Combine(master.Directory, "admin.kubeconfig"),
            Servers = new ApiServers(server),
        };
        try
        {
            await new MachineRegister(ApiClient.Connect(access)).FindAsync(name, cancellation);
            return true;
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return false;
        }
    }
}
