using System.Security.Authentication;

namespace Keelson.Client.Connections;

/// <summary>
/// Reports a connect timeout as a connection error. .NET reports it as a cancellation, which callers would mistake for
/// their own. Also puts the cause of a failed handshake or a broken connection into the message.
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
        catch (HttpRequestException exception) when (exception.InnerException is AuthenticationException or IOException)
        {
            // The outer messages only refer to the inner exception, or say that an error occurred.
            throw new HttpRequestException(
                exception.HttpRequestError, exception.GetBaseException().Message, exception.InnerException);
        }
    }
}
