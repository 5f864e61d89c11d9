using Keelson.Rpc.Framing;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// Runs calls. A unary call completes without an allocation or a task if its request has arrived and its handler
/// responds at once.
/// </summary>
internal sealed class RpcApplication : IHttpApplication<RpcExchange>, IBriefApplication
{
    private static readonly RpcStatus HandlerError = new(StatusCode.Internal, "internal error");

    private readonly RpcServerOptions _options;
    private readonly Router _router;
    private readonly RunningCalls _running;

    /// <param name="options">The options of the server.</param>
    /// <param name="router">Finds the handler of a call.</param>
    /// <param name="running">Counts calls that a stop must wait for, until their responses are written.</param>
    public RpcApplication(RpcServerOptions options, Router router, RunningCalls running)
    {
        _options = options;
        _router = router;
        _running = running;
    }

    public bool IsBrief(string target, bool isComplete) => _router.TryFind(target, out RpcRoute? route)
        && (route.Stream?.IsBrief ?? (isComplete && route.Unary!.IsBrief));

    public RpcExchange CreateContext(IFeatureCollection contextFeatures)
    {
        RpcExchange exchange;
        if (contextFeatures is IHostContextContainer<RpcExchange> container)
        {
            exchange = container.HostContext ??= new RpcExchange(_options.Time);
        }
        else
        {
            exchange = new RpcExchange(_options.Time);
        }

        exchange.Start(contextFeatures);
        return exchange;
    }

    public void DisposeContext(RpcExchange context, Exception? exception)
    {
        if (context.IsAwaited)
        {
            _running.Leave();
            context.Memory?.LeaveCall();
        }

        context.Close();
    }

    public Task ProcessRequestAsync(RpcExchange context)
    {
        if (context.Memory is { IsEnded: true })
        {
            // Thousands of calls may have waited when the connection was closed.
            return Task.CompletedTask;
        }

        if (!GrpcRequest.IsGrpc(context.Request))
        {
            Await(context);
            return RunPlainAsync(context);
        }

        if (!_router.TryFind(context.Method, out RpcRoute? route))
        {
            RpcResponse.Refuse(context.Features, _router.ExplainMiss(context.Method));
            return Task.CompletedTask;
        }

        _options.Observer?.Started(route);
        RpcStatus error = context.Open(route, _options.ReceiveMessageBytesMax);
        if (error.IsOK && _options.Gate is { } gate)
        {
            error = gate.Enter(route, context);
        }

        if (!error.IsOK)
        {
            EndUnary(context, error);
            return Task.CompletedTask;
        }

        if (route.Unary is null)
        {
            return RunStreamAsync(context, route.Stream!);
        }

        Await(context);
        return RunUnary(context, route.Unary);
    }

    private void Await(RpcExchange exchange)
    {
        exchange.IsAwaited = true;
        _running.Enter();
        exchange.Memory?.EnterCall();
    }

    private Task RunUnary(RpcExchange exchange, IUnaryHandler handler)
    {
        RpcStatus status;
        try
        {
            ValueTask<FrameOutcome> read = exchange.Input.ReadAsync(exchange.WaitToken);
            if (!read.IsCompletedSuccessfully)
            {
                return RunUnaryAsync(exchange, handler, read);
            }

            ValueTask<RpcStatus> response = Respond(exchange, handler, read.Result);
            if (!response.IsCompletedSuccessfully)
            {
                return EndUnaryAsync(exchange, response);
            }

            status = response.Result;
        }
        catch (Exception exception)
        {
            status = Explain(exchange, exception);
        }

        EndUnary(exchange, status);
        return Task.CompletedTask;
    }

    private async Task RunUnaryAsync(RpcExchange exchange, IUnaryHandler handler, ValueTask<FrameOutcome> read)
    {
        RpcStatus status;
        try
        {
            status = await Respond(exchange, handler, await read);
        }
        catch (Exception exception)
        {
            status = Explain(exchange, exception);
        }

        EndUnary(exchange, status);
    }

    private async Task EndUnaryAsync(RpcExchange exchange, ValueTask<RpcStatus> response)
    {
        RpcStatus status;
        try
        {
            status = await response;
        }
        catch (Exception exception)
        {
            status = Explain(exchange, exception);
        }

        EndUnary(exchange, status);
    }

    private ValueTask<RpcStatus> Respond(RpcExchange exchange, IUnaryHandler handler, FrameOutcome outcome)
    {
        if (outcome != FrameOutcome.Message)
        {
            RpcStatus failure = exchange.Input.Failure;
            return new ValueTask<RpcStatus>(failure.IsOK ? FrameErrors.UnexpectedEnd : failure);
        }

        if (exchange.Body?.Share.TryKeep() == false)
        {
            return new ValueTask<RpcStatus>(RequestRefusal.OfCall);
        }

        _options.Observer?.MessageReceived(exchange.Route!, exchange.Input.Message.Length);
        return handler.HandleAsync(exchange, exchange.Input.Message, exchange.Output);
    }

    private void EndUnary(RpcExchange exchange, RpcStatus status)
    {
        try
        {
            exchange.Input.Stop();
            if (status.IsOK)
            {
                _options.Observer?.MessageSent(exchange.Route!, exchange.Output.Length);
            }

            RpcResponse.EndUnary(exchange, status);
        }
        finally
        {
            // Reported even if the client has left and nothing can be written.
            _options.Observer?.Handled(exchange.Route!, status.Code, exchange.Elapsed);
        }
    }

    private async Task RunStreamAsync(RpcExchange exchange, IStreamHandler handler)
    {
        var stream = new RpcStream(exchange, _options.Observer);
        RpcStatus status;
        try
        {
            status = await handler.HandleAsync(exchange, stream, stream);
        }
        catch (Exception exception)
        {
            status = Explain(exchange, exception);
        }

        _options.Gate?.Leave(exchange);
        await stream.CloseAsync();
        status = exchange.FinalStatus(stream.Failure.IsOK ? status : stream.Failure);
        exchange.Input.Stop();
        RpcResponse.EndStream(exchange, status, stream.IsParked);
        _options.Observer?.Handled(exchange.Route!, status.Code, exchange.Elapsed);
    }

    private RpcStatus Explain(RpcExchange exchange, Exception exception)
    {
        // A connection that breaks surfaces as an I/O error of the request body.
        if (exception is OperationCanceledException or IOException)
        {
            return exchange.CancellationStatus;
        }

        if (_options.Observer?.StatusOf(exception) is { } status)
        {
            return status;
        }

        _options.Observer?.Faulted(exchange.Route!, exception);
        return HandlerError;
    }

    private async Task RunPlainAsync(RpcExchange exchange)
    {
        int? refusal = GrpcRequest.Refusal(exchange.Request, _router, _options.Fallback is not null);
        if (refusal is { } status)
        {
            exchange.Features.GetRequiredFeature<IHttpResponseFeature>().StatusCode = status;
            return;
        }

        var context = new DefaultHttpContext(exchange.Features);
        try
        {
            await _options.Fallback!.HandleAsync(context);
        }
        catch (IOException exception) when (RequestRefusal.IsCause(exception) && !context.Response.HasStarted)
        {
            context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            context.Response.Headers.RetryAfter = "1";
            await context.Response.WriteAsync($"{exception.Message}\n");
        }
        finally
        {
            BodyReservation.End(context.Features);
        }
    }
}
