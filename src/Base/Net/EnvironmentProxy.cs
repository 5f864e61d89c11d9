using System.Net;
using Keelson.Base.Codec;

namespace Keelson.Base.Net;

/// <summary>
/// The proxy of HTTPS_PROXY or HTTP_PROXY, with NO_PROXY read as Go reads it (golang.org/x/net, http/httpproxy). It
/// builds on .NET's default proxy, which a program or Windows may have set, and keeps that one's exceptions too.
/// </summary>
internal sealed class EnvironmentProxy : IWebProxy
{
    public ICredentials? Credentials { get; set; } = HttpClient.DefaultProxy.Credentials;

    /// <summary>Null if the server is reached directly.</summary>
    public static Uri? Find(Uri server)
    {
        string exceptions = Environment.GetEnvironmentVariable("NO_PROXY") is { Length: > 0 } listed
            ? listed
            : Environment.GetEnvironmentVariable("no_proxy") ?? "";
        IWebProxy proxy = HttpClient.DefaultProxy;
        return IsDirect(server, exceptions) || proxy.IsBypassed(server) ? null : proxy.GetProxy(server);
    }

    /// <summary>
    /// Whether to bypass the proxy. .NET's own NO_PROXY handling lacks CIDRs, ports and subdomains, and sends loopback
    /// traffic to the proxy.
    /// </summary>
    /// <param name="exceptions">As in NO_PROXY.</param>
    public static bool IsDirect(Uri server, string exceptions)
    {
        IPAddress? address = HostAddresses.Parse(server.Host);
        return server.IsLoopback || address?.IsWildcard() == true || exceptions
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Any(entry => Matches(server, address, entry));
    }

    public Uri? GetProxy(Uri destination) => Find(destination);

    public bool IsBypassed(Uri host) => Find(host) is null;

    private static bool Matches(Uri server, IPAddress? address, string entry)
    {
        if (IPText.TryParseNetwork(entry, out IPNetwork network))
        {
            return address is not null && network.Contains(address);
        }

        if (IPText.TryParseEndPoint(entry, out IPEndPoint? listed))
        {
            return listed.Address.Unmapped().Equals(address) && (listed.Port == 0 || listed.Port == server.Port);
        }

        string suffix = entry.TrimStart('*') is ['.', ..] domain ? domain : $".{entry}";
        string[] names = [server.IdnHost, server.Host, $"{server.Host}:{server.Port}"];
        return entry == "*" || names.Any(name => name.Equals(entry, StringComparison.OrdinalIgnoreCase)
            || name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));
    }
}
