namespace Keelson.ApiServer.Transport;

/// <summary>
/// Makes a server's references to itself lead through the proxy (apimachinery, pkg/util/proxy/transport.go:
/// rewriteURL).
/// </summary>
/// <param name="Prefix">The path at which clients see the root of the server.</param>
/// <param name="PublicHost">The host that the client has named.</param>
/// <param name="OwnHosts">The server's own address and name, which clients cannot use.</param>
internal sealed record ProxyLinks(string Prefix, string PublicHost, IReadOnlyList<string> OwnHosts)
{
    /// <summary>Relative references and those to other hosts stay as they are.</summary>
    public string Rewrite(string url)
    {
        int start = url.StartsWith("//", StringComparison.Ordinal) ? "//".Length
            : url.StartsWith("http://", StringComparison.OrdinalIgnoreCase) ? "http://".Length
            : url.StartsWith("https://", StringComparison.OrdinalIgnoreCase) ? "https://".Length
            : 0;
        int end = start == 0 ? 0 : url.IndexOfAny(['/', '?', '#'], start);
        if (end < 0 || !url.AsSpan(end).StartsWith('/'))
        {
            return url;
        }

        string host = url[start..end];
        string path = url.AsSpan(end).StartsWith(Prefix, StringComparison.Ordinal) ? url[end..] : Prefix + url[end..];
        return start == 0 || OwnHosts.Contains(host) ? path
            : host == PublicHost ? url[..end] + path
            : url;
    }
}
