using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Keelson.ApiServer.Transport;

/// <summary>Which headers pass between a client and the server behind the proxy.</summary>
internal static class ProxyHeaders
{
    /// <summary>Hop-by-hop headers (RFC 9110, section 7.6.1), and those meant for this server alone.</summary>
    private static readonly HashSet<string> NotForwarded = new(StringComparer.OrdinalIgnoreCase)
    {
        "Authorization", "Connection", "Expect", "Host", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization",
        "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade", "X-Forwarded-Uri",
    };

    /// <summary>
    /// A pod does not decide which web pages may call the API server (apimachinery, pkg/util/proxy/upgradeaware.go:
    /// removeCORSHeaders).
    /// </summary>
    private const string CrossOriginPrefix = "Access-Control-Allow-";

    public static void Copy(HttpContext from, HttpRequestMessage to)
    {
        string[] named = NamesIn(from.Request.Headers.Connection);
        foreach ((string name, StringValues values) in from.Request.Headers.Where(pair => IsForwarded(pair.Key, named)))
        {
            if (!to.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                to.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        to.Headers.TryAddWithoutValidation("X-Forwarded-Uri", from.Request.Path.ToUriComponent());
        if (from.Connection.RemoteIpAddress is { } client)
        {
            to.Headers.TryAddWithoutValidation("X-Forwarded-For", client.ToString());
        }
    }

    public static void Copy(HttpResponseMessage from, IHeaderDictionary to)
    {
        string[] named =
            from.Headers.NonValidated.TryGetValues("Connection", out HeaderStringValues lists) ? NamesIn(lists) : [];
        foreach ((string name, HeaderStringValues values) in
            from.Headers.NonValidated.Concat(from.Content.Headers.NonValidated))
        {
            if (IsForwarded(name, named) && !name.StartsWith(CrossOriginPrefix, StringComparison.OrdinalIgnoreCase))
            {
                to[name] = values.Select(Printable).ToArray();
            }
        }
    }

    private static string[] NamesIn(IEnumerable<string?> lists) =>
        string.Join(',', lists).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static bool IsForwarded(string header, string[] ofConnection) => !NotForwarded.Contains(header)
        && !ofConnection.Contains(header, StringComparer.OrdinalIgnoreCase)
        && !header.StartsWith("Impersonate-", StringComparison.OrdinalIgnoreCase)
        && !header.StartsWith("X-Remote-", StringComparison.OrdinalIgnoreCase);

    /// <summary>This server sends only ASCII in headers. Other bytes are escaped as in a URL.</summary>
    private static string Printable(string value) => !value.AsSpan().ContainsAnyExceptInRange(' ', '~')
        ? value
        : string.Concat(value.Select(
            static character => character is '\t' or (>= ' ' and <= '~') ? $"{character}" : $"%{(int)character:X2}"));
}
