using System.Collections.Frozen;
using System.Net;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Options;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Http;

/// <summary>
/// Which browsers may call: --cors by the Origin header, --host-whitelist by the Host header (CVE-2018-1098, 1099).
/// With TLS every host is allowed, because its certificate has proved that it is this server (etcd 3.5,
/// embed/serve.go). Unlike etcd, the default allows no other site: any page could read and write a store on localhost.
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

    public bool AdmitsHost(HttpContext context) =>
        _hosts.Count == 0 || _hosts.Contains("*") || _hosts.Contains(context.Request.Host.Host) || HasTls(context);

    /// <summary>
    /// Adds the CORS headers; false for a page of a site that is not on the list. Leaving the headers out is not
    /// enough: a browser sends a plain POST and opens a WebSocket without asking first.
    /// </summary>
    public bool AdmitOrigin(HttpContext context)
    {
        string origin = context.Request.Headers.Origin.ToString();
        if (_origins.Contains("*") || _origins.Contains(origin))
        {
            AddHeaders(context, _origins.Contains("*") ? "*" : origin);
            return true;
        }

        return origin.Length == 0 || IsOwn(origin, context);
    }

    private static bool HasTls(HttpContext context) => context.Features.Get<ISecuredConnectionFeature>() is not null;

    /// <summary>
    /// WebSocket libraries name the server itself as their origin. So does a site that has pointed its own name at
    /// loopback (DNS rebinding), which is why a name other than localhost does not count there.
    /// </summary>
    private static bool IsOwn(string origin, HttpContext context)
    {
        HostString host = context.Request.Host;
        bool mayBeRebound = context.Connection.LocalIpAddress is { } local && IPAddress.IsLoopback(local)
            && Uri.CheckHostName(host.Host) == UriHostNameType.Dns && host.Host != "localhost" && !HasTls(context);
        return !mayBeRebound && origin.EndsWith($"://{host.Value}", StringComparison.OrdinalIgnoreCase);
    }

    private static void AddHeaders(HttpContext context, string origin)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
        headers.AccessControlAllowOrigin = origin;
        headers.AccessControlAllowHeaders = "accept, content-type, authorization";
    }
}
