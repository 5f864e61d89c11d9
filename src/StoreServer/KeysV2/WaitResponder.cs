using System.Runtime.CompilerServices;
using Keelson.Store;
using Keelson.StoreServer.KeysV2.Nodes;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.KeysV2;

/// <summary>
/// Responds to <c>wait=true</c>: first from the changes that are kept, then as they come. It ends after one of them, or
/// with the client or the server (etcd 3.5, v2http/client.go: handleKeyWatch).
/// </summary>
internal sealed class WaitResponder(ServedStore store, KeysStore keys, WaitHub hub)
{
    /// <exception cref="StoreException">Stopped.</exception>
    public async Task WriteAsync(HttpContext context, KeysRequest request, KeysPermission permission)
    {
        var range = new WaitRange(request.Path, request.IsRecursive);
        long first = (long)Math.Min(request.WaitIndex, long.MaxValue);
        if (hub.Open(range, first, out long index) is not { } waiter)
        {
            await V2Response.WriteAsync(context, KeysWriter.Refuse(StoreError.TooManyRequests));
            return;
        }

        try
        {
            if (!permission.IsValid(store))
            {
                // The users changed before this client was registered, so the hub did not end its wait.
                await V2Response.WriteAsync(context, KeysWriter.Refuse(StoreError.ConditionFailed));
                return;
            }

            long oldest = KeysHistory.FirstOf(new TreeHead(index, 0));
            if (waiter.First < oldest)
            {
                string cause = $"the requested history has been cleared [{oldest}/{waiter.First}]";
                await V2Response.WriteAsync(context, new KeysError(KeysErrorCode.EventIndexCleared, cause, index));
                return;
            }

            RaftHeaders.Add(context, store, index);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, store.Stopping);
            await WriteAsync(context, waiter, request.IsStream, ended.Token);
        }
        finally
        {
            hub.Close(waiter);
        }
    }

    private async Task WriteAsync(
        HttpContext context, KeysWaiter waiter, bool isStream, CancellationToken cancellation)
    {
        context.Response.ContentType = V2Response.Json;
        try
        {
            // Flush the headers at once, so that the client knows from which point it is waiting.
            await context.Response.BodyWriter.FlushAsync(cancellation);
            await foreach (KeysEvent change in ReadAsync(waiter, cancellation))
            {
                KeysJson.Write(context.Response.BodyWriter, change);
                await context.Response.BodyWriter.FlushAsync(cancellation);
                if (!isStream)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The response ends without a change.
        }
    }

    private async IAsyncEnumerable<KeysEvent> ReadAsync(
        KeysWaiter waiter, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (long next = waiter.First; next <= waiter.Seen; next++)
        {
            KeysEvent? change = keys.Read((settings, tree) =>
                next < KeysHistory.FirstOf(tree.Head) ? null : KeysHistory.Read(settings, tree, next));
            if (change is null)
            {
                // A streaming client was too slow: its next change is no longer kept.
                yield break;
            }

            if (waiter.Range.Includes(change))
            {
                yield return change;
            }
        }

        await foreach (KeysEvent change in waiter.Changes.ReadAllAsync(cancellation))
        {
            yield return change;
        }
    }
}
