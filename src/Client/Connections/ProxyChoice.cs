using System.Net;

namespace Keelson.Client.Connections;

/// <summary>Whether a server is reached through a proxy (apimachinery, pkg/util/net/http.go).</summary>
internal static class ProxyChoice
{
    /// <summary>Without a proxy in the configuration .NET takes that of HTTPS_PROXY or HTTP_PROXY.</summary>
    public static void Apply(ServerAccess access, SocketsHttpHandler handler)
    {
        if (access.Proxy is { } proxy)
        {
            handler.Proxy = new WebProxy(proxy) { Credentials = CredentialsOf(proxy) };
            return;
        }

        handler.UseProxy = !IsExcepted(access);
    }

    public static bool IsUsed(ServerAccess access) => access.Proxy is not null
        || (!IsExcepted(access) && HttpClient.DefaultProxy.GetProxy(access.Server) is not null);

    /// <summary>
    /// Whether to bypass the proxy. .NET's own NO_PROXY handling lacks CIDRs, ports and subdomains, and sends loopback
    /// traffic to the proxy.
    /// </summary>
    /// <param name="server">Where requests go.</param>
    /// <param name="exceptions">As in NO_PROXY.</param>
    public static bool IsDirect(Uri server, string exceptions) => server.IsLoopback || exceptions
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Any(entry => Matches(server, entry));

    private static bool IsExcepted(ServerAccess access)
    {
        string? exceptions = Environment.GetEnvironmentVariable("NO_PROXY") is { Length: > 0 } listed
            ? listed
            : Environment.GetEnvironmentVariable("no_proxy");
        return access.BypassesProxy || IsDirect(access.Server, exceptions ?? "");
    }

    private static bool Matches(Uri server, string entry)
    {
        if (IPText.TryParseNetwork(entry, out IPNetwork network))
        {
            return IPText.TryParse(server.IdnHost, out IPAddress? address) && network.Contains(address);
        }

        string suffix = entry.TrimStart('*') is ['.', ..] domain ? domain : $".{entry}";
        string[] names = [server.IdnHost, $"{server.Host}:{server.Port}"];
        return entry == "*" || names.Any(name => name.Equals(entry, StringComparison.OrdinalIgnoreCase)
            || name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));
    }

    private static NetworkCredential? CredentialsOf(Uri proxy) => proxy.UserInfo.Split(':', 2) switch
    {
        [var name, var password] => new(Uri.UnescapeDataString(name), Uri.UnescapeDataString(password)),
        [{ Length: > 0 } name] => new(Uri.UnescapeDataString(name), ""),
        _ => null,
    };
}
