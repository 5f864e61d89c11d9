using System.Net;
using Keelson.Base.Codec;

namespace Keelson.Base.Net;

/// <summary>Connects to one endpoint of a store, in any of etcdctl's forms (client/v3/internal/endpoint).</summary>
/// <param name="address">A result of <see cref="Parse"/>.</param>
internal sealed class StoreDialer(Uri address)
{
    private readonly ProxyFallback? _tcp =
        IsUnix(address) ? null : new ProxyFallback(new DnsEndPoint(address.IdnHost, address.Port));

    public static bool IsUnix(Uri address) => address.Scheme is "unix" or "unixs";

    public static bool IsTls(Uri address) => address.Scheme is "https" or "unixs";

    /// <summary>What an HTTP client takes for the server's address.</summary>
    public static Uri ToHttp(Uri address) =>
        IsUnix(address) ? new Uri(IsTls(address) ? "https://localhost" : "http://localhost") : address;

    /// <summary>The path of a Unix socket, or else the host and the port.</summary>
    public static string NameOf(Uri address) =>
        IsUnix(address) ? Uri.UnescapeDataString(address.AbsolutePath) : address.Authority;

    /// <summary>Null if the text is no endpoint.</summary>
    /// <param name="isSecure">Whether HOST:PORT stands for https.</param>
    public static Uri? Parse(string text, bool isSecure)
    {
        string url = text.Trim().Split(':', 2) switch
        {
            [("unix" or "unixs") and var scheme, var rest] => $"{scheme}:{ToSocketUrl(rest)}",
            [var scheme, ['/', '/', .. var rest]] => ToTcpUrl(scheme, rest),
            _ => ToTcpUrl(isSecure ? "https" : "http", text.Trim()),
        };
        return Uri.TryCreate(url, UriKind.Absolute, out Uri? uri)
            && (IsUnix(uri) ? NameOf(uri) is not ("" or "/") : uri.Scheme is "http" or "https") ? uri : null;
    }

    /// <summary>The stream is not secure yet.</summary>
    public async Task<Stream> OpenAsync(CancellationToken cancellation)
    {
        if (_tcp is not null)
        {
            return await _tcp.OpenAsync(cancellation);
        }

        // Go writes the name of an abstract socket with "@".
        string path = NameOf(address);
        return await UnixDialer.ConnectAsync(path is ['@', .. var name] ? $"\0{name}" : path, cancellation);
    }

    /// <summary>As in Go, a port without a host is on this machine.</summary>
    private static string ToTcpUrl(string scheme, string rest) =>
        IPText.Expand($"{scheme}://{(rest.StartsWith(':') ? "localhost" : "")}{rest}");

    /// <summary>What looks like a host is a relative path, except in the style of file://localhost/path.</summary>
    private static string ToSocketUrl(string rest) => rest switch
    {
        ['/', '/', '/', ..] => rest,
        _ when rest.StartsWith("//localhost/", StringComparison.Ordinal) => rest,
        ['/', '/', .. var relative] => relative,
        _ => rest,
    };
}
