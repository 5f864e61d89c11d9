using System.Security.Authentication;

namespace Keelson.Client.Connections;

/// <summary>
/// Reports a connect timeout as a connection error. .NET reports it as a cancellation, which callers would mistake for
/// their own.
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
            // The outer messages only refer to the inner exception.
            throw new HttpRequestException(exception.HttpRequestError, refusal.GetBaseException().Message, refusal);
        }
    }
}
