using Keelson.StoreServer.KeysV2.Nodes;

namespace Keelson.StoreServer.KeysV2;

/// <summary>Counts this member's operations by kind and outcome, for /v2/stats/store.</summary>
internal sealed class KeysCounts
{
    private readonly long[] _succeeded = new long[(int)KeysAction.Expire + 1];
    private readonly long[] _failed = new long[(int)KeysAction.Expire + 1];

    public long Succeeded(KeysAction action) => Volatile.Read(ref _succeeded[(int)action]);

    public long Failed(KeysAction action) => Volatile.Read(ref _failed[(int)action]);

    public void Read(bool succeeded) => Count(KeysAction.Get, succeeded);

    public void Written(KeysRequest request, KeysResult result) => Count(ActionOf(request), result.IsOK);

    public void Expired(int nodes) => Interlocked.Add(ref _succeeded[(int)KeysAction.Expire], nodes);

    private void Count(KeysAction action, bool succeeded) =>
        Interlocked.Increment(ref (succeeded ? _succeeded : _failed)[(int)action]);

    private static KeysAction ActionOf(KeysRequest request) => request.Method switch
    {
        KeysMethod.Delete => request.IsCompared ? KeysAction.CompareAndDelete : KeysAction.Delete,
        KeysMethod.Post => KeysAction.Create,
        _ when request.PreviousExists == false => KeysAction.Create,
        _ when request.IsCompared => KeysAction.CompareAndSwap,
        _ => request.PreviousExists == true ? KeysAction.Update : KeysAction.Set,
    };
}
