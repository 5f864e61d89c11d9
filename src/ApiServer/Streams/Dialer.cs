using System.Net.Security;
using System.Text;

namespace Keelson.ApiServer.Streams;

/// <summary>
/// Sends requests to nodes and pods. One that does not answer at all cannot be reached either, which .NET reports as a
/// cancellation.
/// </summary>
internal sealed class Dialer : DelegatingHandler
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(10);

    private Dialer(HttpMessageHandler next)
        : base(next)
    {
    }

    /// <param name="tls">How to recognise servers, and to be recognised.</param>
    /// <param name="connectMax">How long a server may take to accept a connection; null for the usual time.</param>
    /// <param name="connect">Null for TCP to the request's address.</param>
    public static HttpMessageInvoker CreateClient(
        SslClientAuthenticationOptions tls,
        TimeSpan? connectMax = null,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect = null) =>
        new(new Dialer(new SocketsHttpHandler
        {
            SslOptions = tls,
            UseProxy = false,
            // One user's cookies are not for the next, and a node must not send this server's rights elsewhere.
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = connectMax ?? ConnectMax,
            ConnectCallback = connect,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            // A character for each byte, whatever the server meant.
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        }));

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException((exception.InnerException ?? exception).Message, exception);
        }
    }
}
