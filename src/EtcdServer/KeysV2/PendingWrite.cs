using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>A write that is queued for the writer.</summary>
internal sealed class PendingWrite(V2Request request, V2Permission permission)
{
    /// <summary>What a write needs beside its value: the node, its event and their names.</summary>
    private const int EnvelopeBytes = 1024;

    private readonly TaskCompletionSource<V2Result> _result =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public V2Request Request => request;

    /// <summary>About how many bytes the write adds to the proposal.</summary>
    public long Bytes => request.Value.Length + request.Path.Length + EnvelopeBytes;

    /// <summary>The bytes that count against the quota: none for a deletion.</summary>
    public long StoredBytes => request.Method is V2Method.Put or V2Method.Post ? Bytes : 0;

    public V2Permission Permission => permission;

    public Task<V2Result> Result => _result.Task;

    public void Complete(V2Result result) => _result.TrySetResult(result);

    public void Fail(Exception exception) => _result.TrySetException(exception);
}
