using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Client.Machines;
using Keelson.Hosting.Local;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Membership;

/// <summary>Makes all masters refuse a node's certificates and the tokens of its pods. It can be repeated.</summary>
internal sealed class MachineRevocation(LocalMaster master, string name, TextWriter output)
{
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether a node can have the name. Members of the store may have others.</summary>
    public bool IsNodeName => Names.FaultsOfSubdomain(name).Count == 0;

    /// <summary>Whether the cluster has a record of the machine, as it does after <c>kubectl delete node</c>.</summary>
    public async Task<bool> IsKnownAsync()
    {
        try
        {
            return IsNodeName && await new MachineRegister(master.Admin).FindAsync(name, default) is not null;
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return false;
        }
    }

    /// <returns>The API servers of an earlier release, which still accept the machine.</returns>
    public async Task<string[]> RunAsync()
    {
        try
        {
            await new MachineRegister(master.Admin).RemoveAsync(name, default);
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return [master.Machine.Servers[0]];
        }

        string[] servers =
        [
            .. ServerFollower.ServersOf(await master.Admin.FindAsync<Endpoints>("default", "kubernetes"))
                .Select(static server => $"{server}"),
        ];
        (bool Refuses, QueryFailure? Error)[] responses = await Task.WhenAll(servers.Select(
            server => TimedQuery.RunAsync(ConfirmationTimeout, master.Time, end => ConfirmAsync(server, end))));
        foreach ((string server, (_, QueryFailure? error)) in servers.Zip(responses))
        {
            if (error is not null)
            {
                await output.WriteLineAsync(
                    $"The master at {server} has not confirmed the removal ({error}). It refuses {name} as soon as it "
                    + "reaches the store.");
            }
        }

        return [.. servers.Where((_, index) => responses[index] is (false, null))];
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

    /// <returns>False if the server keeps no records of machines.</returns>
    private async Task<bool> ConfirmAsync(string server, CancellationToken cancellation)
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
