using Keelson.Rpc;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Why a member serves no data although its cluster does. etcd's Go client reopens a watch that ends with Unavailable,
/// unless the text is that of "no leader" (etcd 3.5, client/v3/watch.go).
/// </summary>
internal static class Outages
{
    public static RpcStatus Repairing { get; } =
        new(StatusCode.Unavailable, "etcdserver: this member is repairing its data");

    public static RpcStatus Stalled { get; } =
        new(StatusCode.Unavailable, "etcdserver: this member's disk does not respond");

    public static RpcStatus Full { get; } = new(StatusCode.Unavailable, "etcdserver: this member's disk is full");
}
