using Keelson.StoreServer.KeysV2.Nodes;

namespace Keelson.StoreServer.KeysV2;

/// <summary>A write that is queued for the writer.</summary>
internal sealed class PendingWrite(KeysRequest request, KeysPermission permission)
{
    /// <summary>What a write needs beside its value: the node, its event and their names.</summary>
    private const int EnvelopeBytes = 1024;

    private readonly TaskCompletionSource<KeysResult> _result =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public KeysRequest Request => request;

    /// <summary>About how many bytes the write adds to the proposal.</summary>
    public long Bytes => request.Value.Length + request.Path.Length + EnvelopeBytes;

    /// <summary>The bytes that count against the quota: none for a deletion.</summary>
    public long StoredBytes => request.Method is KeysMethod.Put or KeysMethod.Post ? Bytes : 0;

    public KeysPermission Permission => permission;

    public Task<KeysResult> Result => _result.Task;

    public void Complete(KeysResult result) => _result.TrySetResult(result);

    public void Fail(Exception exception) => _result.TrySetException(exception);
}
