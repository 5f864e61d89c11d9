using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// /v2/keys: reads here, writes by <see cref="V2Writer"/> (etcd 3.5, v2http/client.go: keysHandler).
/// </summary>
internal sealed class V2KeysHandler(ServedStore store, V2Store keys, V2Writer writer, ReadGates gates)
{
    public const string Path = "/v2/keys";

    /// <summary>The most that form encoding multiplies a value's length by, when every byte is escaped.</summary>
    private const int EscapedLength = 3;

    public required WaitResponder Waits { get; init; }

    public required V3KeyView View { get; init; }

    public required V2Counts Counts { get; init; }

    /// <param name="target">The request's path and query.</param>
    public async Task HandleAsync(HttpContext context, RequestTarget target, V2Permission permission)
    {
        if (!await V2Response.AllowsAsync(context, "HEAD", "GET", "PUT", "POST", "DELETE"))
        {
            return;
        }

        context.Response.Headers["X-Etcd-Cluster-Id"] = store.Identity.Cluster.ToString();
        (V2Request? request, V2Error? error) = await ReadAsync(context, target);
        if (request is null)
        {
            await V2Response.WriteAsync(context, error!);
            return;
        }

        try
        {
            await RespondAsync(context, request, permission);
        }
        catch (StoreException exception)
        {
            await V2Response.WriteAsync(context, V2Writer.Refuse(exception.Error));
        }
    }

    private async ValueTask<(V2Request? Request, V2Error? Error)> ReadAsync(
        HttpContext context, RequestTarget target)
    {
        int bytesMax = (int)Math.Min(Array.MaxLength, EscapedLength * store.Options.RequestBytesMax);
        if (await FormBody.ReadParametersAsync(context, bytesMax) is not { } body)
        {
            return (null, new V2Error(V2ErrorCode.InvalidForm, "http: POST too large"));
        }

        V2Method method = context.Request.Method switch
        {
            "PUT" => V2Method.Put,
            "POST" => V2Method.Post,
            "DELETE" => V2Method.Delete,
            "HEAD" => V2Method.Head,
            _ => V2Method.Get,
        };
        return V2RequestReader.Read(method, target.Path[Path.Length..], FormFields.Read(body, target.Query));
    }

    private async Task RespondAsync(HttpContext context, V2Request request, V2Permission permission)
    {
        if (request.Method is not (V2Method.Get or V2Method.Head))
        {
            V2Result result = FindConflict(request, permission) is { } conflict
                ? conflict
                : await writer.WriteAsync(request, permission);
            Counts.Written(request, result);
            await WriteAsync(context, request, result);
            return;
        }

        StoreError error = request.IsQuorum ? await store.ReadAsync()
            : store.Outage is not null ? StoreError.Stopped
            : store.Replica.IsOutvoted ? StoreError.Corrupt
            : StoreError.None;
        await (error != StoreError.None ? V2Response.WriteAsync(context, V2Writer.Refuse(error))
            : request.IsWait ? Waits.WriteAsync(context, request, permission)
            : GetAsync(context, request, permission));
    }

    /// <summary>Writes where v3 keys are shown are refused: a node there would hide them.</summary>
    private V2Error? FindConflict(V2Request request, V2Permission permission)
    {
        V2Error? error = keys.Read((_, tree) => tree.Find(request.Path).Error);
        return error is { Code: V2ErrorCode.KeyNotFound }
            ? View.Refuse(error.Cause, error.Index, permission)
            : null;
    }

    /// <summary>
    /// A small response is written at once. A larger one is discarded, measured, and admitted like a list of the v3
    /// API.
    /// </summary>
    private async Task GetAsync(HttpContext context, V2Request request, V2Permission permission)
    {
        var small = new LimitedOutput(ReadGates.NarrowBytesMax);
        if (Write(context, request, permission, small) is { } error)
        {
            await V2Response.WriteAsync(context, error);
            return;
        }

        if (!small.IsOverLimit || HttpMethods.IsHead(context.Request.Method))
        {
            await V2Response.WriteJsonAsync(
                context, StatusCodes.Status200OK, output => output.Write(small.Written));
            return;
        }

        using IDisposable? turn = await gates.Responses.EnterAsync(small.Bytes, context.RequestAborted);
        // The node may be gone by now, so nothing is sent until that is known.
        V2Error? gone = turn is null
            ? V2Writer.Refuse(StoreError.TooManyRequests)
            : Write(context, request, permission, context.Response.BodyWriter);
        await (gone is null
            ? V2Response.WriteJsonAsync(context, StatusCodes.Status200OK, static _ => { })
            : V2Response.WriteAsync(context, gone));
    }

    /// <summary>
    /// Writes the result of a GET while reading it. Returns null, or the error if there is nothing to read.
    /// </summary>
    private V2Error? Write(
        HttpContext context, V2Request request, V2Permission permission, IBufferWriter<byte> output)
    {
        V2Result result = keys.Read((_, tree) =>
        {
            V2Result found = tree.Get(request.Path, request.IsRecursive);
            if (found.IsOK)
            {
                AddHeaders(context, found.Event.TreeIndex);
                V2Json.Write(output, found.Event);
            }

            return found;
        });
        if (result.IsOK || View.Find(request.Path, request.IsRecursive, permission) is not { } shown)
        {
            Counts.Read(result.IsOK);
            return result.Error;
        }

        AddHeaders(context, result.Error.Index);
        V2Json.Write(output, shown);
        return null;
    }

    private Task WriteAsync(HttpContext context, V2Request request, V2Result result)
    {
        if (!result.IsOK)
        {
            return V2Response.WriteAsync(context, result.Error);
        }

        AddHeaders(context, result.Event.TreeIndex);
        bool hidesNodes = request.HidesValue && request.Method != V2Method.Delete;
        return V2Response.WriteJsonAsync(
            context, result.Event.HasCreated ? StatusCodes.Status201Created : StatusCodes.Status200OK,
            output => V2Json.Write(output, result.Event, hidesNodes));
    }

    private void AddHeaders(HttpContext context, long index) => RaftHeaders.Add(context, store, index);
}
