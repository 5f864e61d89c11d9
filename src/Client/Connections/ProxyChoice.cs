using System.Net;

namespace Keelson.Client.Connections;

/// <summary>Whether a server is reached through a proxy (apimachinery, pkg/util/net/http.go).</summary>
internal static class ProxyChoice
{
    /// <summary>Without a proxy in the configuration .NET takes that of HTTPS_PROXY or HTTP_PROXY.</summary>
    public static void Apply(ServerAccess access, SocketsHttpHandler handler)
    {
        if (access.Proxy is { } proxy)
        {
            handler.Proxy = new WebProxy(proxy) { Credentials = CredentialsOf(proxy) };
            return;
        }

        handler.UseProxy = !IsExcepted(access);
    }

    public static bool IsUsed(ServerAccess access) => access.Proxy is not null
        || (!IsExcepted(access) && HttpClient.DefaultProxy.GetProxy(access.Server) is not null);

    private static bool IsExcepted(ServerAccess access) =>
        access.BypassesProxy || EnvironmentProxy.IsDirect(access.Server);

    public static NetworkCredential? CredentialsOf(Uri url) => url.UserInfo.Split(':', 2) switch
    {
        [var name, var password] => new(Uri.UnescapeDataString(name), Uri.UnescapeDataString(password)),
        [{ Length: > 0 } name] => new(Uri.UnescapeDataString(name), ""),
        _ => null,
    };
}
