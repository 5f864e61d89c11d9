using System.Net;

namespace Keelson.Client.Connections;

/// <summary>The proxy of HTTPS_PROXY or HTTP_PROXY, with NO_PROXY read as client-go reads it.</summary>
internal sealed class EnvironmentProxy : IWebProxy
{
    public ICredentials? Credentials { get; set; } = HttpClient.DefaultProxy.Credentials;

    public static bool IsDirect(Uri server) => IsDirect(
        server,
        Environment.GetEnvironmentVariable("NO_PROXY") is { Length: > 0 } listed
            ? listed
            : Environment.GetEnvironmentVariable("no_proxy") ?? "");

    /// <summary>
    /// Whether to bypass the proxy. .NET's own NO_PROXY handling lacks CIDRs, ports and subdomains, and sends loopback
    /// traffic to the proxy.
    /// </summary>
    /// <param name="exceptions">As in NO_PROXY.</param>
    public static bool IsDirect(Uri server, string exceptions) => server.IsLoopback || exceptions
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Any(entry => Matches(server, entry));

    public Uri? GetProxy(Uri destination) => HttpClient.DefaultProxy.GetProxy(destination);

    public bool IsBypassed(Uri host) => IsDirect(host) || GetProxy(host) is null;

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
}
