using System.Text;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Keys;

/// <summary>Who has to take part in a rotation, and to know a new version of Kubernetes.</summary>
internal static class MasterNames
{
    /// <summary>
    /// The store's members but arbiters; none for a single machine. An external store knows only the masters that run.
    /// </summary>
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

        var rules = new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(RuleComparison.Prefix)));
        using RangeReply running = await store.RangeAsync(rules, CancellationToken.None) is { IsOK: true } read
            ? read.Value
            : throw new IOException("the store does not respond");
        return
        [
            .. RuleComparison.Read(running.Values.Select(static entry => (entry.Key, entry.Value))).Keys
                .Select(static key => key.Split('@')[0]).Distinct(),
        ];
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
}
