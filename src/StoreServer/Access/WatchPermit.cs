using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>Whether a watch may be created.</summary>
/// <param name="Status">The reason for a denial.</param>
/// <param name="Keys">The watched keys, as a RangeRequest; null while authentication is disabled.</param>
/// <param name="Permit">The log index at which the permissions were checked.</param>
internal sealed record WatchPermit(RpcStatus Status, byte[]? Keys, long Permit)
{
    /// <summary>As in etcd's response: the text of Go's error.</summary>
    public string Reason => $"rpc error: code = {Status.Code} desc = {Status.Message}";
}
