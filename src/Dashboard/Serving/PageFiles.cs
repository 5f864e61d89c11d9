using System.Collections.Frozen;
using Microsoft.AspNetCore.Http;

namespace Keelson.Dashboard.Serving;

/// <summary>
/// The page's files, which are in the program. They have nothing of the cluster, and need no session.
/// </summary>
internal static class PageFiles
{
    private static readonly FrozenSet<string> Names =
        typeof(PageFiles).Assembly.GetManifestResourceNames().ToFrozenSet();

    /// <summary>False if there is no such file.</summary>
    public static async Task<bool> TrySendAsync(HttpContext http)
    {
        string name = http.Request.Path.Value is null or "/" ? "/index.html" : http.Request.Path.Value;
        if (!Names.Contains(name))
        {
            return false;
        }

        await using Stream file = typeof(PageFiles).Assembly.GetManifestResourceStream(name)!;
        http.Response.ContentLength = file.Length;
        http.Response.ContentType = Path.GetExtension(name) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };
        await file.CopyToAsync(http.Response.Body, http.RequestAborted);
        return true;
    }
}
