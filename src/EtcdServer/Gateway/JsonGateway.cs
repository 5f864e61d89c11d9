using System.Diagnostics;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.EtcdServer.Json;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Gateway;

/// <summary>
/// etcd's calls for programs without gRPC: POST with JSON to paths below /v3/. The same handlers, checks and metrics as
/// for gRPC.
/// </summary>
/// <param name="router">Finds the handler of a call.</param>
/// <param name="gate">May reject calls.</param>
/// <param name="observer">Counts and logs calls.</param>
/// <param name="messageBytesMax">The maximum size of an encoded request.</param>
internal sealed class JsonGateway(Router router, ICallGate gate, IRpcObserver observer, int messageBytesMax)
{
    private static readonly RpcStatus NotFound = new(StatusCode.NotFound, "Not Found");
    private static readonly RpcStatus MethodNotAllowed = new(StatusCode.Unimplemented, "Method Not Allowed");
    private static readonly RpcStatus HandlerError = new(StatusCode.Internal, "internal error");

    /// <summary>Handles a request whose path is the gateway's; null for other paths.</summary>
    public Task? TryHandle(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        if (!GatewayRoutes.IsGateway(path))
        {
            return null;
        }

        if (GatewayRoutes.MethodOf(path) is not { } method)
        {
            return EndAsync(context, NotFound);
        }

        if (WebSocketUpgrade.IsRequested(context) && router.TryFind(method, out RpcRoute? stream)
            && stream.Stream is not null)
        {
            return WebSocketUpgrade.RunAsync(context, () => RunAsync(context, stream));
        }

        if (!HttpMethods.IsPost(context.Request.Method))
        {
            return EndAsync(context, MethodNotAllowed);
        }

        return router.TryFind(method, out RpcRoute? route)
            ? RunAsync(context, route)
            : EndAsync(context, router.ExplainMiss(method));
    }

    private async Task RunAsync(HttpContext context, RpcRoute route)
    {
        long started = Stopwatch.GetTimestamp();
        observer.Started(route);
        using var call = new GatewayCall(context, route.Path);
        RpcStatus status = gate.Enter(route, call);
        CallSchema schema = ApiSchema.Etcd.Of(route.Path);
        var requests = new JsonRequests(context.Request.BodyReader, schema.Request, messageBytesMax)
        {
            Cancellation = call.CancellationToken,
            Reservation = new BodyReservation(context, JsonRequests.Copies),
            DeclaredBytes = route.Unary is null ? 0 : context.Request.ContentLength ?? 0,
        };
        if (!status.IsOK)
        {
            await EndAsync(context, status);
        }
        else if (route.Unary is { } unary)
        {
            status = await RunUnaryAsync(context, call, (route, unary, schema), requests);
        }
        else
        {
            status = await RunStreamAsync(context, call, (route, route.Stream!, schema), requests);
        }

        observer.Handled(route, status.Code, Stopwatch.GetElapsedTime(started));
    }

    private async Task<RpcStatus> RunUnaryAsync(
        HttpContext context,
        GatewayCall call,
        (RpcRoute Route, IUnaryHandler Handler, CallSchema Schema) target,
        JsonRequests requests)
    {
        var response = new ProtoBuffer();
        RpcStatus status = await GuardAsync(target.Route, call, async () =>
        {
            // An empty body means an empty message.
            ReadOnlyMemory<byte> request = await requests.ReadAsync() ?? default;
            return requests.Error.IsOK ? await target.Handler.HandleAsync(call, request, response) : requests.Error;
        });
        if (status.IsOK && response.Length > MessageToJson.PartBytes)
        {
            await WriteInPartsAsync(context, response.WrittenMemory, target.Schema.Response);
        }
        else if (status.IsOK)
        {
            await WriteAsync(context, json => MessageToJson.Write(response.Written, target.Schema.Response, json));
        }
        else
        {
            await EndAsync(context, status);
        }

        response.Release();
        return status;
    }

    private async Task<RpcStatus> RunStreamAsync(
        HttpContext context,
        GatewayCall call,
        (RpcRoute Route, IStreamHandler Handler, CallSchema Schema) target,
        JsonRequests requests)
    {
        var responses = new JsonResponses(context, target.Schema.Response);
        RpcStatus status = await GuardAsync(
            target.Route, call, async () => await target.Handler.HandleAsync(call, requests, responses));
        gate.Leave(call);
        if (!requests.Error.IsOK)
        {
            status = requests.Error;
        }

        if (!status.IsOK && !context.RequestAborted.IsCancellationRequested)
        {
            await responses.EndAsync(status);
        }

        return status;
    }

    /// <summary>Runs a handler. Its exceptions become the status of the call.</summary>
    private async Task<RpcStatus> GuardAsync(RpcRoute route, GatewayCall call, Func<Task<RpcStatus>> run)
    {
        try
        {
            return await run();
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            return call.CancellationStatus;
        }
        catch (Exception exception)
        {
            if (observer.StatusOf(exception) is { } status)
            {
                return status;
            }

            observer.Faulted(route, exception);
            return HandlerError;
        }
    }

    private static Task EndAsync(HttpContext context, RpcStatus status)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.StatusCode = GatewayErrors.HttpStatusOf(status.Code);
        }

        return WriteAsync(context, json => GatewayErrors.Write(status, json));
    }

    /// <summary>JSON has several times the size for which a response was admitted.</summary>
    private static async Task WriteInPartsAsync(HttpContext context, ReadOnlyMemory<byte> message, MessageSchema schema)
    {
        context.Response.ContentType = GatewayErrors.ContentType;
        await using var json = new Utf8JsonWriter(context.Response.BodyWriter, GatewayErrors.Json);
        var memory = context.Features.Get<IMemoryPoolFeature>() as ConnectionMemory;
        memory?.Hold(message.Length);
        try
        {
            await MessageToJson.WriteInPartsAsync(message, schema, json, FlushAsync);
            await FlushAsync();
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client has left. The call is counted all the same.
        }
        finally
        {
            memory?.Free(message.Length);
        }

        async ValueTask FlushAsync()
        {
            await json.FlushAsync(context.RequestAborted);
            await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        }
    }

    private static async Task WriteAsync(HttpContext context, Action<Utf8JsonWriter> write)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = GatewayErrors.ContentType;
        }

        await using (var json = new Utf8JsonWriter(context.Response.BodyWriter, GatewayErrors.Json))
        {
            write(json);
        }

        try
        {
            await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client has left. The call is counted all the same.
        }
    }
}
