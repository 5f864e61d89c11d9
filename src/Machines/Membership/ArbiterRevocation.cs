using Keelson.Etcd;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Membership;

/// <summary>Makes all members refuse the certificates of an arbiter that has left. It can be repeated.</summary>
/// <param name="remaining">The store's members, without that arbiter.</param>
internal sealed class ArbiterRevocation(LocalMaster master, string name, Member[] remaining, TextWriter output)
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(10);

    public async Task<bool> IsKnownAsync()
    {
        using var own = StoreConnection.OpenOwn(master.Directory, StoreTimeout);
        return (await new ArbiterKeys(own.CreateClient()).ReadAsync(default)).Known.Contains(name);
    }

    /// <returns>Why the certificates stay valid; null if they are revoked.</returns>
    public async Task<string?> RunAsync()
    {
        using var own = StoreConnection.OpenOwn(master.Directory, StoreTimeout);
        var keys = new ArbiterKeys(own.CreateClient());
        ArbiterRecords records = await keys.ReadAsync(default);
        string[] arbiters = [.. from member in remaining where member.IsArbiter() select member.Name];
        if (records.FindObstacle(name, arbiters) is { } obstacle)
        {
            return obstacle;
        }

        foreach (string hash in records.Known[name].Except(records.Revoked))
        {
            await keys.RevokeAsync(hash, default);
        }

        return null;
    }

    /// <inheritdoc cref="RevocationCheck.RunAsync" path="/returns"/>
    public async Task<string[]> ConfirmAsync()
    {
        using var links = new MachineLinks(master.Directory, MachineRole.Master);
        async Task<bool> AskAsync(string server, CancellationToken end) =>
            await links.AskMemberAsync($"https://{server}", ArbiterFollower.Path, end) is not null;

        return await new RevocationCheck(AskAsync, output, master.Time).RunAsync(
            from member in remaining let url = new Uri(member.PeerURLs[0]) select $"{url.Host}:{url.Port}");
    }
}
