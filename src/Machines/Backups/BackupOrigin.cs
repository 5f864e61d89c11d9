using Keelson.Etcd;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Rpc;

namespace Keelson.Machines.Backups;

/// <summary>The store member from which a master's backup is taken, and what it has.</summary>
internal sealed class BackupOrigin : IDisposable
{
    private const string SimulatedNodesPrefix = "/registry/minions/simulated-";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly StoreConnections _contacts;

    private BackupOrigin(StoreConnections contacts) => _contacts = contacts;

    public required StoreConnection Member { get; init; }

    /// <summary>Without a majority, the member may lack the last writes.</summary>
    public required bool HasMajority { get; init; }

    public required ClusterIdentity Cluster { get; init; }

    public required long Revision { get; init; }

    public required long SimulatedNodes { get; init; }

    public required SkippedRevisions[] Skipped { get; init; }

    /// <summary>
    /// A member with a quorum has every acknowledged write. Without a quorum, what one member has is all that is left,
    /// and still worth saving.
    /// </summary>
    /// <exception cref="IOException">The store does not respond.</exception>
    public static async Task<BackupOrigin> OpenAsync(string directory)
    {
        StoreConnections contacts =
            StoreConnection.Open(directory, MachineDirectory.ReadSettings(directory), RequestTimeout);
        try
        {
            RpcResult<RangeResponse>[] responses = [];
            foreach (bool needsMajority in (bool[])[true, false])
            {
                responses = await Task.WhenAll(
                    contacts.Select(connection => connection.ListKeysAsync(SimulatedNodesPrefix, needsMajority)));
                if (contacts.Zip(responses).Where(static entry => entry.Second.IsOK)
                    .OrderByDescending(static entry => entry.Second.Value!.Header.Revision).ToList() is [var best, ..])
                {
                    return new BackupOrigin(contacts)
                    {
                        Member = best.First,
                        HasMajority = needsMajority,
                        Cluster = ClusterIdentity.Of(directory, await FindIdAsync(best.First)),
                        Revision = best.Second.Value!.Header.Revision,
                        SimulatedNodes = best.Second.Value!.Count,
                        Skipped = await ListSkippedAsync(best.First),
                    };
                }
            }

            throw SilenceOf(contacts, responses[0].Status);
        }
        catch
        {
            contacts.Dispose();
            throw;
        }
    }

    public void Dispose() => _contacts.Dispose();

    private static async Task<Guid?> FindIdAsync(StoreConnection member) =>
        (await ListAsync(member, ClusterIdentity.NamespaceKey)).Kvs is [var first, ..]
        && first.Key.ToStringUtf8() == ClusterIdentity.NamespaceKey
            ? ClusterIdentity.FindId(first.Value.Span)
            : null;

    private static async Task<SkippedRevisions[]> ListSkippedAsync(StoreConnection member) =>
    [
        .. (await ListAsync(member, SkippedRevisions.Prefix)).Kvs
            .Select(static each => SkippedRevisions.Parse(each.Key.ToStringUtf8())).OfType<SkippedRevisions>(),
    ];

    private static async Task<RangeResponse> ListAsync(StoreConnection member, string prefix)
    {
        RpcResult<RangeResponse> response = await member.ListKeysAsync(prefix, needsMajority: false, hasValues: true);
        return response.IsOK ? response.Value! : throw SilenceOf([member], response.Status);
    }

    private static IOException SilenceOf(IEnumerable<StoreConnection> contacts, RpcStatus status) => new(
        $"the store at {string.Join(", ", contacts.Select(static connection => connection.Address))} does not "
        + $"respond ({status.Message}). A backup needs it running: `keelson status` shows what to do");
}
