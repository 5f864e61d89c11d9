using Keelson.Base.Codec;
using Keelson.Store;
using Keelson.Store.Requests;

namespace Keelson.Remote.Calls;

/// <summary>A unary call.</summary>
/// <param name="IsRepeatable">Whether it does no harm if the call is executed twice.</param>
internal readonly record struct RemoteCall(RemoteMethod Method, byte[] Request, bool IsRepeatable)
{
    public static RemoteCall Of(RangeQuery query)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, query);
        return new RemoteCall(RemoteMethods.Range, request.Finish(), IsRepeatable: true);
    }

    /// <summary>The cheapest linearizable read that a user may make who may read these keys.</summary>
    public static RangeQuery ProbeOf(KeyRange keys) =>
        new() { Keys = KeyRange.Single(keys.Start.IsEmpty ? KeyRange.All.Start : keys.Start), CountOnly = true };
}
