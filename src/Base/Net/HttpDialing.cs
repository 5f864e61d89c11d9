using System.Net;

namespace Keelson.Base.Net;

/// <summary>How an HTTP client connects. Each new <see cref="SocketsHttpHandler"/> gets one of these calls.</summary>
internal static class HttpDialing
{
    /// <summary>For a service that may be outside the cluster, to which a proxy may be the way.</summary>
    public static SocketsHttpHandler DialByProxyRules(this SocketsHttpHandler handler) =>
        handler.DialDirectly().Through(new EnvironmentProxy());

    /// <summary>For pods and nodes, which no proxy knows.</summary>
    public static SocketsHttpHandler DialDirectly(this SocketsHttpHandler handler) => handler.DialWith(
        static async (context, cancellation) => await TcpDialer.OpenAsync(context.DnsEndPoint, cancellation));

    /// <inheritdoc cref="ProxyFallback"/>
    public static SocketsHttpHandler DialDirectlyFirst(this SocketsHttpHandler handler) => handler.DialWith(
        static async (context, cancellation) => await new ProxyFallback(context.DnsEndPoint).OpenAsync(cancellation));

    /// <summary>For Unix sockets, and for callers that prepare the connections that they get from a dialler.</summary>
    public static SocketsHttpHandler DialWith(
        this SocketsHttpHandler handler, Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>> dial)
    {
        handler.ConnectCallback = dial;
        return handler.Through(proxy: null);
    }

    /// <summary>Makes the handler dial the proxy for the servers that have one; null for none.</summary>
    public static SocketsHttpHandler Through(this SocketsHttpHandler handler, IWebProxy? proxy)
    {
        (handler.UseProxy, handler.Proxy) = (proxy is not null, proxy);
        return handler;
    }
}
