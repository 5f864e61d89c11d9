namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// Splits a request's target into what applications call path and query, as Kestrel does for HTTP/1.1.
/// </summary>
internal static class TargetParts
{
    private const string EncodedSlash = "%2F";

    /// <summary>The decoded path without dot segments. Encoded slashes stay encoded and separate no segments.</summary>
    public static string PathOf(string target)
    {
        int query = target.IndexOf('?', StringComparison.Ordinal);
        string path = query < 0 ? target : target[..query];
        if (path.Contains('%', StringComparison.Ordinal))
        {
            path = string.Join(
                EncodedSlash,
                path.Replace(EncodedSlash, EncodedSlash, StringComparison.OrdinalIgnoreCase)
                    .Split(EncodedSlash).Select(Uri.UnescapeDataString));
        }

        return path.Contains("/.", StringComparison.Ordinal) ? WithoutDots(path) : path;
    }

    /// <summary>With its question mark; empty without a query.</summary>
    public static string QueryOf(string target)
    {
        int query = target.IndexOf('?', StringComparison.Ordinal);
        return query < 0 ? "" : target[query..];
    }

    /// <summary>RFC 3986, section 5.2.4.</summary>
    private static string WithoutDots(string path)
    {
        string[] segments = path[1..].Split('/');
        List<string> kept = [];
        foreach (string segment in segments)
        {
            if (segment == "..")
            {
                kept.RemoveRange(Math.Max(0, kept.Count - 1), Math.Min(1, kept.Count));
            }
            else if (segment != ".")
            {
                kept.Add(segment);
            }
        }

        return $"/{string.Join('/', kept)}{(segments[^1] is "." or ".." && kept.Count > 0 ? "/" : "")}";
    }
}
