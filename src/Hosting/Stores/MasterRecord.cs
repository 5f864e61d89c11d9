using Google.Protobuf;
using Keelson.ApiServer.Registry.Versions;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Rpc;

namespace Keelson.Hosting.Stores;

/// <summary>The key by which an external store knows a master, also while that does not run.</summary>
internal static class MasterRecord
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <returns>Whether there was one.</returns>
    /// <exception cref="IOException">The store does not respond.</exception>
    public static async Task<bool> DeleteAsync(string directory, ClusterSettings cluster, string name)
    {
        var request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(VersionStore.MasterPrefix + name) };
        using StoreConnections contacts = StoreConnection.Open(directory, cluster, Timeout);
        string? reason = null;
        foreach (StoreConnection contact in contacts)
        {
            RpcResult<DeleteRangeResponse> result =
                await contact.CallAsync("KV/DeleteRange", request, DeleteRangeResponse.Parser);
            if (result.IsOK)
            {
                return result.Value.Deleted > 0;
            }

            reason = result.Status.Message;
        }

        throw new IOException($"the store does not respond ({reason}): `keelson status` shows what to do");
    }
}
