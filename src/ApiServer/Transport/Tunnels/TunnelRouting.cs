using System.Security.Cryptography;
using System.Text;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>
/// Keeps the connections to different nodes apart. .NET pools connections by host and port, which two nodes behind NATs
/// may have in common. So a request for a node goes to a made-up host, which stands for the node and the address.
/// </summary>
internal sealed class TunnelRouting(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private static readonly HttpRequestOptionsKey<NodeMark> Key = new(nameof(TunnelRouting));

    /// <summary>Says on which node the request's present address is. A redirect to another address leaves it.</summary>
    public static void Set(HttpRequestMessage request, TunnelTarget target)
    {
        Uri url = request.RequestUri!;
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{url.Host} {target}"));
        request.Options.Set(Key, new NodeMark(target, url, $"n{Convert.ToHexStringLower(hash, 0, 16)}.invalid"));
    }

    /// <summary>The target of a connection, and its real address; null if it is not for a node.</summary>
    public static (TunnelTarget Target, Uri Url)? Find(SocketsHttpConnectionContext context) =>
        context.InitialRequestMessage.Options.TryGetValue(Key, out NodeMark? mark)
        && mark.Host == context.DnsEndPoint.Host
            ? (mark.Target, mark.Url)
            : null;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri url = request.RequestUri!;
        if (!request.Options.TryGetValue(Key, out NodeMark? mark) || url.Authority != mark.Url.Authority)
        {
            return await base.SendAsync(request, cancellationToken);
        }

        if (!request.Headers.NonValidated.Contains("Host"))
        {
            request.Headers.Host = url.Authority;
        }

        request.RequestUri = new Uri($"{url.Scheme}://{mark.Host}:{url.Port}{url.PathAndQuery}");
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException exception) when (exception.Message.Contains(mark.Host, StringComparison.Ordinal))
        {
            string message = exception.Message.Replace(mark.Host, url.Host, StringComparison.Ordinal);
            throw new HttpRequestException(exception.HttpRequestError, message, exception.InnerException);
        }
        catch (OperationCanceledException exception) when (exception.InnerException is TimeoutException)
        {
            // Callers show the innermost message, and .NET's only says that a task was cancelled.
            var timeout = new TimeoutException(
                $"no response from {url.Authority}, directly or through a tunnel of the node {mark.Target.Node}");
            throw new HttpRequestException(HttpRequestError.ConnectionError, timeout.Message, timeout);
        }
        finally
        {
            request.RequestUri = url;
        }
    }

    private sealed record NodeMark(TunnelTarget Target, Uri Url, string Host);
}
