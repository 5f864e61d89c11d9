using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>The requests of a stream up to the first that its caller may not make.</summary>
internal sealed class AuthorizedRequests(
    AccessGuard guard, AccessRule rule, AuthorizedCall call, IMessageReader requests)
    : IMessageReader
{
    /// <summary>Why the stream ended early.</summary>
    public RpcStatus Refusal { get; private set; } = RpcStatus.OK;

    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync()
    {
        if (!Refusal.IsOK || await requests.ReadAsync() is not { } request)
        {
            return null;
        }

        // The check reads all keys of a lease, which is too long for a thread that reads sockets or applies batches.
        await Task.Yield();
        Refusal = await guard.AuthorizeAsync(call, rule, request);
        return Refusal.IsOK ? request : null;
    }
}
