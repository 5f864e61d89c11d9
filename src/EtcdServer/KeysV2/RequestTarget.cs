using System.Text;
using Keelson.EtcdServer.KeysV2.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Path and query of a request as Go reads them. ASP.NET Core leaves %2F in a path as it is, so one key would appear as
/// two different ones.
/// </summary>
/// <param name="Path">Decoded.</param>
/// <param name="Query">As it came.</param>
internal readonly record struct RequestTarget(string Path, byte[] Query)
{
    /// <summary>Null when the path has an incomplete escape.</summary>
    public static RequestTarget? Of(HttpContext context)
    {
        string target = context.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        // Proxies may send the whole URL.
        string path = target.StartsWith('/') ? target.Split('?', 2)[0] : context.Request.Path.ToUriComponent();
        byte[] query = Encoding.UTF8.GetBytes(context.Request.QueryString.Value ?? "");
        return PercentEncoding.TryDecode(Encoding.UTF8.GetBytes(path), out byte[] decoded, out _, plusIsSpace: false)
            ? new RequestTarget(Encoding.UTF8.GetString(decoded), query.Length == 0 ? query : query[1..])
            : null;
    }

    /// <summary>The path without dots and empty names; a slash at its end stays (Go, net/http: cleanPath).</summary>
    public string CleanPath
    {
        get
        {
            string clean = V2NodePath.Clean(Path);
            return clean != V2NodePath.Root && Path.EndsWith('/') ? clean + "/" : clean;
        }
    }
}
