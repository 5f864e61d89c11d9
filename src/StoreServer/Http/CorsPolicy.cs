using System.Collections.Frozen;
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
    /// <summary>
    /// Nobody can register a name below these: localhost (RFC 6761), local (RFC 6762), internal (reserved by ICANN),
    /// home.arpa (RFC 8375), and the short form of a Kubernetes Service's name.
    /// </summary>
    private static readonly string[] PrivateSuffixes = [".localhost", ".local", ".internal", ".home.arpa", ".svc"];

    private readonly FrozenSet<string> _origins;
    private readonly FrozenSet<string> _hosts;
    private readonly FrozenSet<string> _advertised;

    public CorsPolicy(StoreServerOptions options)
    {
        _origins = options.Cors.ToFrozenSet(StringComparer.OrdinalIgnoreCase);
        _hosts = options.HostWhitelist.ToFrozenSet(StringComparer.OrdinalIgnoreCase);
        _advertised = options.AdvertiseClientUrls.Select(static url => url.Host.TrimEnd('.'))
            .ToFrozenSet(StringComparer.OrdinalIgnoreCase);
    }

    public bool AdmitsHost(HttpContext context) => _hosts.Count == 0
        ? !MayComeFromRebinding(context)
        : _hosts.Contains("*") || _hosts.Contains(context.Request.Host.Host) || HasTls(context);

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

        // WebSocket libraries name the server itself as their origin.
        return origin.Length == 0 || IsSameOrigin(context);
    }

    private static bool HasTls(HttpContext context) => context.Features.Get<ISecuredConnectionFeature>() is not null;

    private static bool IsSameOrigin(HttpContext context) => context.Request.Headers.Origin.ToString()
        .EndsWith($"://{context.Request.Host.Value}", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// A site can point its own name at the store (DNS rebinding). The browser then takes the store for that site: it
    /// names the host as the origin, or no origin at all in a GET. Other requests come from programs, which may use any
    /// name. So may health checks and metrics, which show no data.
    /// </summary>
    private bool MayComeFromRebinding(HttpContext context)
    {
        HttpRequest request = context.Request;
        string origin = request.Headers.Origin.ToString();
        bool mayBePage = origin.Length > 0
            ? IsSameOrigin(context) && !_origins.Contains(origin)
            : (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
                && (request.Path.StartsWithSegments("/v2") || request.Path.StartsWithSegments("/debug"));
        return mayBePage && !_origins.Contains("*") && !HasTls(context) && MayBeOfASite(request.Host.Host.TrimEnd('.'));
    }

    private bool MayBeOfASite(string host) =>
        host.Contains('.', StringComparison.Ordinal) && !_advertised.Contains(host)
        && Uri.CheckHostName(host) is not (UriHostNameType.IPv4 or UriHostNameType.IPv6)
        && !PrivateSuffixes.Any(suffix => host.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));

    private static void AddHeaders(HttpContext context, string origin)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
        headers.AccessControlAllowOrigin = origin;
        headers.AccessControlAllowHeaders = "accept, content-type, authorization";
    }
}
