using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Counts this member's operations by kind and outcome, for /v2/stats/store.</summary>
internal sealed class V2Counts
{
    private readonly long[] _succeeded = new long[(int)V2Action.Expire + 1];
    private readonly long[] _failed = new long[(int)V2Action.Expire + 1];

    public long Succeeded(V2Action action) => Volatile.Read(ref _succeeded[(int)action]);

    public long Failed(V2Action action) => Volatile.Read(ref _failed[(int)action]);

    public void Read(bool succeeded) => Count(V2Action.Get, succeeded);

    public void Written(V2Request request, V2Result result) => Count(ActionOf(request), result.IsOK);

    public void Expired(int nodes) => Interlocked.Add(ref _succeeded[(int)V2Action.Expire], nodes);

    private void Count(V2Action action, bool succeeded) =>
        Interlocked.Increment(ref (succeeded ? _succeeded : _failed)[(int)action]);

    private static V2Action ActionOf(V2Request request) => request.Method switch
    {
        V2Method.Delete => request.IsCompared ? V2Action.CompareAndDelete : V2Action.Delete,
        V2Method.Post => V2Action.Create,
        _ when request.PreviousExists == false => V2Action.Create,
        _ when request.IsCompared => V2Action.CompareAndSwap,
        _ => request.PreviousExists == true ? V2Action.Update : V2Action.Set,
    };
}
