using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>The headers of successful responses: the tree's index, and Raft's commit index and term.</summary>
internal static class RaftHeaders
{
    public static void Add(HttpContext context, ServedStore store, long index)
    {
        V2Response.AddIndex(context, index);
        IHeaderDictionary headers = context.Response.Headers;
        headers["X-Raft-Index"] = store.Replica.Committed.Value.ToString(CultureInfo.InvariantCulture);
        headers["X-Raft-Term"] = store.Replica.Status.Term.Value.ToString(CultureInfo.InvariantCulture);
    }
}
