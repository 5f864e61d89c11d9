using System.Net;
using Keelson.Base.Net;

namespace Keelson.Client.Connections;

/// <summary>Whether a server is reached through a proxy (apimachinery, pkg/util/net/http.go).</summary>
internal static class ProxyChoice
{
    /// <summary>The proxy of the configuration, or else that of the environment.</summary>
    public static IWebProxy? Of(ServerAccess access) => access switch
    {
        { Proxy: { } proxy } => new WebProxy(proxy) { Credentials = CredentialsOf(proxy) },
        { BypassesProxy: true } => null,
        _ => new EnvironmentProxy(),
    };

    public static bool IsUsed(ServerAccess access) => Of(access)?.IsBypassed(access.Server) == false;

    public static NetworkCredential? CredentialsOf(Uri url) => url.UserInfo.Split(':', 2) switch
    {
        [var name, var password] => new(Uri.UnescapeDataString(name), Uri.UnescapeDataString(password)),
        [{ Length: > 0 } name] => new(Uri.UnescapeDataString(name), ""),
        _ => null,
    };
}
