using System.Diagnostics;
using Keelson.ApiServer.Authorization.Nodes;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Handlers.Reviews;
using Keelson.ApiServer.Machines;
using Keelson.ApiServer.Pipeline.Audit;
using Keelson.ApiServer.Pipeline.Metrics;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline;

/// <summary>
/// Processes a request: parse, authenticate, limit, authorize, dispatch. The body is read last (apiserver,
/// pkg/server/config.go: DefaultBuildHandlerChain).
/// </summary>
internal sealed class ApiApplication(
    Dispatcher dispatcher, AccessControl access, InFlightLimits limits, HttpServer server, ILogger logger)
    : IHttpApplication<HttpContext>
{
    private readonly Func<UserInfo, RequestInfo, CancellationToken, ValueTask<StatusError?>> _authorize =
        access.CheckAsync;

    /// <summary>Does not apply to long-running requests.</summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>The clock for request timeouts.</summary>
    public required TimeProvider Time { get; init; }

    public required ServerMetrics Metrics { get; init; }

    public required RequestGate Gate { get; init; }

    public required MachineGuard Machines { get; init; }

    public required HeartbeatBatches Heartbeats { get; init; }

    public required ServedFeatures Features { get; init; }

    /// <summary>Null if no request is recorded.</summary>
    public AuditTrail? Audit { get; init; }

    /// <summary>Null if requests are not sorted into priority levels.</summary>
    public FlowController? Flows { get; init; }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception) => BodyReservation.End(context.Features);

    public async Task ProcessRequestAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.Headers[AuditId.Header] = AuditId.Of(context.Request);
        response.Headers.CacheControl = "no-cache, private";
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, server.Stopping);
        bool hasFailed = false;
        RequestLatency.Current = Audit is null ? null : new(Time);
        try
        {
            await ServeAsync(context, ending);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException && IsAborted(context))
        {
            // The client has gone. Aborting makes sure that a partial response does not look complete.
            context.Abort();
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            await FailAsync(context, StatusErrors.TimedOut);
        }
        catch (IOException exception) when (RequestRefusal.IsCause(exception) && !response.HasStarted)
        {
            await DocumentResponse.TooManyRequests().SendAsync(context, CancellationToken.None);
        }
        catch (BadHttpRequestException exception)
        {
            await FailAsync(context, StatusErrors.BadRequest(exception.Message));
        }
        catch (Exception exception)
        {
            logger.RequestFailed(exception, context.Request.Method, context.Request.Path);
            hasFailed = true;
            await FailAsync(context, StatusErrors.Internal);
        }
        finally
        {
            Audit?.End(context, hasFailed);
        }

        if (!response.HasStarted && HttpProtocol.IsHttp2(context.Request.Protocol))
        {
            await CompleteAsync(context);
        }
    }

    /// <summary>Sends a response that was not flushed. A client that does not take it cannot keep its stream.</summary>
    private async Task CompleteAsync(HttpContext context)
    {
        Task sending = context.Response.CompleteAsync();
        try
        {
            await sending.WaitAsync(RequestTimeout, Time);
        }
        catch (TimeoutException)
        {
            context.Abort();
            await sending;
        }
    }

    private static async Task FailAsync(HttpContext context, StatusError error)
    {
        if (context.Response.HasStarted)
        {
            context.Abort();
            return;
        }

        await Response.OfError(error).SendAsync(context, CancellationToken.None);
    }

    /// <summary>The client disconnected, or the server is stopping.</summary>
    private bool IsAborted(HttpContext context) =>
        context.RequestAborted.IsCancellationRequested || server.Stopping.IsCancellationRequested;

    /// <summary>The status code of a request that ended with an exception; 0 if the client has gone.</summary>
    private int CodeOf(Exception exception, HttpContext context) =>
        context.Response.HasStarted ? context.Response.StatusCode
            : IsAborted(context) ? 0
            : exception switch
            {
                OperationCanceledException => StatusErrors.TimedOut.Code,
                BadHttpRequestException when RequestRefusal.IsCause(exception) => StatusCodes.Status429TooManyRequests,
                BadHttpRequestException => StatusCodes.Status400BadRequest,
                _ => StatusErrors.Internal.Code,
            };

    private async Task ServeAsync(HttpContext context, CancellationTokenSource ending)
    {
        CancellationToken cancellation = ending.Token;
        HttpRequest request = context.Request;
        RequestInfo info = RequestPath.Read(request);
        await using CancellationTokenRegistration outage = Gate.EndAtOutage(info, ending);
        TimeSpan timeout = RequestTimeout;
        bool isLongRunning = InFlightLimits.IsLongRunning(info);
        if (!isLongRunning && RequestDeadline.Read(request, RequestTimeout, out timeout) is { } error)
        {
            await Response.OfError(error).SendAsync(context, cancellation);
            return;
        }

        await using ITimer? limit = isLongRunning ? null : CancelAfter(ending, timeout);
        ApiResult<UserInfo> client =
            await RequestLatency.MeasureAsync("authentication", access.AuthenticateAsync(context, cancellation));
        AuditedRequest? audited = Audit?.Begin(context, info, client.Value);
        ApiResult<UserInfo> user =
            client.IsOK ? await access.ImpersonateAsync(client.Value, info, request, cancellation) : client;
        if (user.IsOK && Gate.Check(context, info, user.Value) is { } closed)
        {
            user = closed;
        }

        if (!user.IsOK)
        {
            await Response.OfError(user.Error).SendAsync(context, cancellation);
            return;
        }

        audited?.Impersonated = ReferenceEquals(user.Value, client.Value) ? null : user.Value;
        using IDisposable? revocable = isLongRunning ? Machines.EndWhenRevoked(client.Value!, ending) : null;
        // Simulated nodes, in this process, do not wait: a test's clock would stop for each batch.
        if (context.Connection.RemotePort > 0)
        {
            await Heartbeats.WaitAsync(info);
        }

        // A watch needs a seat to start. Connections to pods need none: nodes do their work.
        using FlowTicket? ticket = Flows is null || (isLongRunning && info.Verb != "watch")
            ? null
            : await RequestLatency.MeasureAsync("apf-queue-wait", Flows.EnterAsync(context, user.Value, info, timeout));
        await AuthorizeAsync(new Arrival(context, info, user.Value, ticket), audited, cancellation);
    }

    /// <summary>The token source's own timer would use the system clock, not that of a simulation.</summary>
    private ITimer CancelAfter(CancellationTokenSource ending, TimeSpan timeout) => Time.CreateTimer(
        static ending => ((CancellationTokenSource)ending!).Cancel(), ending, timeout, Timeout.InfiniteTimeSpan);

    private async Task AuthorizeAsync(Arrival arrival, AuditedRequest? audited, CancellationToken cancellation)
    {
        (HttpContext context, RequestInfo info, UserInfo user, FlowTicket? ticket) = arrival;
        int retryAfter = ticket?.RetryAfterSeconds ?? 0;
        using InFlightSlot slot = retryAfter > 0
            ? new(IsRefused: true, null)
            : limits.Enter(info, user, isLightFlow: ticket?.IsLightFlow == true);
        StatusError? refusal = slot.IsRefused
            ? null
            : await RequestLatency.MeasureAsync(
                "authorization", access.CheckAsync(user, info, context.Request, audited?.Notes, cancellation));
        if (refusal is null)
        {
            await HandleAsync(arrival, slot.IsRefused ? Math.Max(1, retryAfter) : 0, cancellation);
        }
        else
        {
            await Response.OfError(refusal).SendAsync(context, cancellation);
        }
    }

    /// <summary>Handles a request and records its metrics.</summary>
    /// <param name="retryAfter">In seconds; 0 unless the request is refused for overload.</param>
    private async Task HandleAsync(Arrival arrival, int retryAfter, CancellationToken cancellation)
    {
        (HttpContext context, RequestInfo info, _, FlowTicket? ticket) = arrival;
        long started = Stopwatch.GetTimestamp();
        RequestSeries? series = Metrics.Find(info, context.Request);
        series?.Begin();
        int code = 0;
        try
        {
            Response response = retryAfter
                > 0 ? DocumentResponse.TooManyRequests(retryAfter) : await arrival.Turns.RunAsync(
                (Server: this, arrival, cancellation),
                static step => step.Server.FindResponseAsync(step.arrival, step.cancellation));
            Metrics.RecordIfDeprecated(context, info);
            if (info.Verb == "watch")
            {
                ticket?.ReleaseSeat();
            }

            if (Audit is not null && response is not (NegotiatedResponse or DocumentResponse)
                && InFlightLimits.IsLongRunning(info))
            {
                Audit.Start(context);
            }

            using WaitTime.OpenWait writing = RequestLatency.Measure("response-write");
            await response.SendAsync(context, cancellation);
            code = context.Response.StatusCode;
        }
        catch (Exception exception)
        {
            code = CodeOf(exception, context);
            throw;
        }
        finally
        {
            series?.End(code, Stopwatch.GetElapsedTime(started), WebhookTime.Of(context.Features));
            if (retryAfter > 0 || code == StatusErrors.TimedOut.Code)
            {
                series?.Terminate(code);
            }
        }
    }

    private ResponseShape ShapeOf(RequestInfo info) => new(info.Verb == "watch")
    {
        IsList = info.Verb switch
        {
            "list" => true,
            "get" or "create" or "update" or "patch" => false,
            _ => null,
        },
        HasNoTable = ReviewDispatcher.Find(info) is not null,
        HasNoProtobuf = dispatcher.IsCustom(info),
    };

    private async ValueTask<Response> FindResponseAsync(Arrival arrival, CancellationToken cancellation)
    {
        (HttpContext context, RequestInfo info, UserInfo user, _) = arrival;
        if (Metrics.FindPage(context, info) is { } page)
        {
            return page;
        }

        if (dispatcher.Aggregator.Find(context.Request, user) is { } proxied)
        {
            return proxied;
        }

        await dispatcher.CatchUpAsync(info, cancellation);
        // Negotiated before anything is done: a client that cannot read the response would not know whether its write
        // happened.
        ApiResult<Serializer> serializer = ChooseSerializer(context, info, user);
        if (!serializer.IsOK)
        {
            return serializer.Error;
        }

        var call = new ApiCall(context, info, user, serializer.Value)
        {
            Cancellation = cancellation,
            Unsent = server.UnsentAnswers,
            Authorize = _authorize,
            Turns = arrival.Turns,
            Features = Features.Current,
            Logger = logger,
        };
        if (info.Verb == "watch")
        {
            return await dispatcher.HandleAsync(call);
        }

        // At shutdown, watches are ended and all other requests are waited for.
        server.Running.Enter();
        try
        {
            return await dispatcher.HandleAsync(call);
        }
        catch (ObjectFormatException exception)
        {
            // Errors in the request's body are handled where it is read, so this is a stored object.
            return StatusErrors.Unreadable(exception);
        }
        finally
        {
            server.Running.Leave();
        }
    }

    private ApiResult<Serializer> ChooseSerializer(HttpContext context, RequestInfo info, UserInfo user)
    {
        HttpRequest request = context.Request;
        // Behind a proxy, the other server chooses the format.
        ApiResult<Serializer> serializer = info is { IsResource: true, Subresource: not "proxy" }
            ? dispatcher.Negotiation.Choose(
                request.Headers.Accept.ToString(), ShapeOf(info), request.Parameter("includeObject"))
            : new ObjectJsonSerializer();
        if (!serializer.IsOK)
        {
            return serializer;
        }

        Serializer form =
            info.Verb != "watch" && request.IsTrue("pretty") && serializer.Value.ContentType == MediaRange.Json
                ? new PrettySerializer(serializer.Value)
                : serializer.Value;
        if (Audit is not null && AuditNotes.Of(context) is { WantsResponse: true } notes)
        {
            form = new AuditingSerializer(form, notes);
        }

        return RedactingSerializer.Wrap(form, info, user, request);
    }

    /// <summary>An authenticated request, with its flow control ticket.</summary>
    private readonly record struct Arrival(HttpContext Context, RequestInfo Info, UserInfo User, FlowTicket? Ticket)
    {
        public FlowTurns Turns => Ticket?.Turns ?? FlowTurns.Unlimited;
    }
}
