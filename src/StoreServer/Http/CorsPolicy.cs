using System.Collections.Frozen;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Options;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Http;

/// <summary>
/// Which browsers may call: --cors by the Origin header, --host-whitelist by the Host header (CVE-2018-1098, 1099).
/// With TLS every host is allowed, because its certificate has proved that it is this server (etcd 3.5,
/// embed/serve.go).
/// </summary>
internal sealed class CorsPolicy
{
    private readonly FrozenSet<string> _origins;
    private readonly FrozenSet<string> _hosts;

    public CorsPolicy(StoreServerOptions options)
    {
        _origins = options.Cors.ToFrozenSet(StringComparer.OrdinalIgnoreCase);
        _hosts = options.HostWhitelist.ToFrozenSet(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Adds the CORS headers; false when the request's host is not on the list.</summary>
    public bool Admit(HttpContext context)
    {
        if (AllowsAll(_origins))
        {
            AddHeaders(context, "*");
        }
        else if (context.Request.Headers.Origin.ToString() is { Length: > 0 } origin && _origins.Contains(origin))
        {
            AddHeaders(context, origin);
        }

        return AllowsAll(_hosts) || _hosts.Contains(context.Request.Host.Host)
            || context.Features.Get<ISecuredConnectionFeature>() is not null;
    }

    private static bool AllowsAll(FrozenSet<string> words) => words.Count == 0 || words.Contains("*");

    private static void AddHeaders(HttpContext context, string origin)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
        headers.AccessControlAllowOrigin = origin;
        headers.AccessControlAllowHeaders = "accept, content-type, authorization";
    }
}
