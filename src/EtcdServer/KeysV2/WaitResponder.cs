using System.Runtime.CompilerServices;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Responds to <c>wait=true</c>: first from the changes that are kept, then as they come. It ends after one of them, or
/// with the client or the server (etcd 3.5, v2http/client.go: handleKeyWatch).
/// </summary>
internal sealed class WaitResponder(ServedStore store, V2Store keys, WaitHub hub)
{
    /// <exception cref="StoreException">Stopped.</exception>
    public async Task WriteAsync(HttpContext context, V2Request request, V2Permission permission)
    {
        var range = new WaitRange(request.Path, request.IsRecursive);
        long first = (long)Math.Min(request.WaitIndex, long.MaxValue);
        if (hub.Open(range, first, out long index) is not { } waiter)
        {
            await V2Response.WriteAsync(context, V2Writer.Refuse(StoreError.TooManyRequests));
            return;
        }

        try
        {
            if (!permission.IsValid(store))
            {
                // The users changed before this client was registered, so the hub did not end its wait.
                await V2Response.WriteAsync(context, V2Writer.Refuse(StoreError.ConditionFailed));
                return;
            }

            long oldest = V2EventLog.FirstOf(new TreeHead(index, 0));
            if (waiter.First < oldest)
            {
                string cause = $"the requested history has been cleared [{oldest}/{waiter.First}]";
                await V2Response.WriteAsync(context, new V2Error(V2ErrorCode.EventIndexCleared, cause, index));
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
        HttpContext context, V2Waiter waiter, bool isStream, CancellationToken cancellation)
    {
        context.Response.ContentType = V2Response.Json;
        try
        {
            // Flush the headers at once, so that the client knows from which point it is waiting.
            await context.Response.BodyWriter.FlushAsync(cancellation);
            await foreach (V2Event change in ReadAsync(waiter, cancellation))
            {
                V2Json.Write(context.Response.BodyWriter, change);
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

    private async IAsyncEnumerable<V2Event> ReadAsync(
        V2Waiter waiter, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (long next = waiter.First; next <= waiter.Seen; next++)
        {
            V2Event? change = keys.Read((settings, tree) =>
                next < V2EventLog.FirstOf(tree.Head) ? null : V2EventLog.Read(settings, tree, next));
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

        await foreach (V2Event change in waiter.Changes.ReadAllAsync(cancellation))
        {
            yield return change;
        }
    }
}
