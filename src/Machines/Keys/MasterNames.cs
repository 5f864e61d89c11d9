using System.Text;
using Keelson.ApiServer.Registry.Versions;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Machines.Membership;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Keys;

/// <summary>Who has to take part in a rotation, and to know a new version of Kubernetes.</summary>
internal static class MasterNames
{
    /// <summary>All masters, whether they run or not; none for a single machine.</summary>
    /// <exception cref="IOException">The store does not respond.</exception>
    public static async Task<IReadOnlyList<string>> ListAsync(string directory, IKeyValueStore store, TimeProvider time)
    {
        if (MachineDirectory.ReadSettings(directory).StoreUrls is null)
        {
            using var members = new StoreMembers(directory, time);
            return MachineFile.Find(directory) is not { } machine ? []
                : await members.ListAsync() is [_, _, ..] all
                    ? [.. from member in all where !member.IsArbiter() select member.Name]
                : [machine.Name];
        }

        // A master on a loopback address records no version, and so is known only while it runs.
        string[] running = await ListKeysAsync(store, RuleComparison.Prefix);
        string[] recorded = await ListKeysAsync(store, VersionStore.MasterPrefix);
        return [.. running.Select(static key => key.Split('@')[0]).Union(recorded)];
    }

    /// <exception cref="IOException">The store does not respond.</exception>
    public static async Task<IReadOnlyList<string>> ListArbitersAsync(string directory, TimeProvider time)
    {
        if (MachineDirectory.ReadSettings(directory).StoreUrls is not null)
        {
            return [];
        }

        using var members = new StoreMembers(directory, time);
        return [.. from member in await members.ListAsync() where member.IsArbiter() select member.Name];
    }

    /// <returns>The keys without the prefix.</returns>
    private static async Task<string[]> ListKeysAsync(IKeyValueStore store, string prefix)
    {
        var keys = new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix))) { KeysOnly = true };
        using RangeReply reply = StoreCalls.Require(await store.RangeAsync(keys, CancellationToken.None));
        return [.. reply.Values.Select(each => Encoding.UTF8.GetString(each.Key.Span[prefix.Length..]))];
    }
}
