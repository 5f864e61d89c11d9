using Keelson.ApiServer.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Pipeline;

/// <summary>
/// Passes the requests of clients in the same process to the application, without a socket. They are authorized and
/// checked like all others.
/// </summary>
internal sealed class InProcessHandler(ApiApplication application, KnownUser user) : HttpMessageHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var exchange = new InProcessExchange(new CancellationTokenSource());
        HttpContext context = await CreateContextAsync(request, exchange, cancellationToken);
        _ = RunAsync(context, exchange);
        await using (cancellationToken.Register(exchange.Abort))
        {
            await exchange.Started;
        }

        if (cancellationToken.IsCancellationRequested)
        {
            // The client may have cancelled when no callback was registered any more.
            exchange.Abort();
            cancellationToken.ThrowIfCancellationRequested();
        }

        return exchange.CreateResponse(request);
    }

    private async Task<HttpContext> CreateContextAsync(
        HttpRequestMessage message, InProcessExchange exchange, CancellationToken cancellation)
    {
        const int Features = 16;
        var features = new FeatureCollection(Features);
        var content = message.Content as IDocumentContent;
        TypedRequest? typed = content is null ? null : new(content.Document);
        features.Set(content);
        features.Set<IHttpRequestBodyDetectionFeature>(typed);
        features.Set<IHttpRequestFeature>(typed ?? new HttpRequestFeature());
        features.Set<IHttpResponseFeature>(exchange);
        features.Set<IHttpResponseBodyFeature>(exchange);
        features.Set<IHttpRequestLifetimeFeature>(exchange);
        features.Set(user);
        HttpContext context = application.CreateContext(features);
        await CopyAsync(message, context.Request, cancellation);
        return context;
    }

    /// <summary>Copies what the client sends.</summary>
    public static async Task CopyAsync(HttpRequestMessage message, HttpRequest request, CancellationToken cancellation)
    {
        request.Method = message.Method.Method;
        request.Path = PathString.FromUriComponent(message.RequestUri!);
        request.QueryString = QueryString.FromUriComponent(message.RequestUri!);
        foreach ((string name, IEnumerable<string> values) in message.Headers)
        {
            request.Headers[name] = values.ToArray();
        }

        request.ContentType = message.Content?.Headers.ContentType?.ToString();
        if (message.Content is { } content && request.HttpContext.Features.Get<IDocumentContent>() is null)
        {
            request.ContentLength = content.Headers.ContentLength;
            request.Body = await content.ReadAsStreamAsync(cancellation);
            if (request.Body.CanSeek)
            {
                // A message that is sent again has the same stream.
                request.Body.Position = 0;
            }
        }
    }

    private async Task RunAsync(HttpContext context, InProcessExchange exchange)
    {
        // The first write of the response may resume the caller inline, so the request must not run on its stack.
        await Task.Yield();
        try
        {
            await application.ProcessRequestAsync(context);
            await exchange.CompleteAsync();
        }
        catch (Exception exception)
        {
            exchange.Fail(exception);
        }
        finally
        {
            application.DisposeContext(context, null);
        }
    }
}
