using System.Security.Authentication;

namespace Keelson.Client.Connections;

/// <summary>
/// A server that does not accept a connection in time cannot be reached. .NET reports that as a cancellation, by which
/// callers would believe that they had been stopped.
/// </summary>
internal sealed class DialingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException(
                exception.InnerException is TimeoutException ? HttpRequestError.ConnectionError : default,
                (exception.InnerException ?? exception).Message,
                exception);
        }
        catch (HttpRequestException exception) when (exception.InnerException is AuthenticationException refusal)
        {
            // Its own text only refers to the inner one.
            throw new HttpRequestException(exception.HttpRequestError, refusal.Message, refusal);
        }
    }
}
