using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// A hash of all replicated state: the low 32 bits of the running hash over every outcome so far. Unlike etcd's, it is
/// not computed on request. It is comparable only between members of one cluster, as etcd's is only between files of
/// one layout.
/// </summary>
internal static class HashHandler
{
    public static RpcResult<HashResponse> Respond(ServedStore store)
    {
        StoreState state = store.Engine.State.Whole;
        return new HashResponse { Header = store.MessageHeader(), Hash = (uint)(state.ChainHash & uint.MaxValue) };
    }
}
