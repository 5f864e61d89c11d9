using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Keelson.Client.Connections;

/// <summary>What a kubeconfig says of a cluster (client-go, tools/clientcmd).</summary>
internal static class ClusterEntry
{
    private const string PluginExtension = "client.authentication.k8s.io/exec";

    private static readonly string[] PluginTexts = ["server", "tls-server-name", "proxy-url"];
    private static readonly string[] PluginSwitches = ["insecure-skip-tls-verify", "disable-compression"];

    /// <exception cref="FormatException">Something is missing or wrong; the message says what.</exception>
    public static ServerAccess Read(ConfigEntry cluster, bool isWebhook)
    {
        var access = new ServerAccess
        {
            Server = ReadServer(cluster, isWebhook),
            IsWebhook = isWebhook,
            CABundle = cluster.ReadPem("certificate-authority"),
            SkipsVerification = cluster["insecure-skip-tls-verify"].IsTrue,
            ServerName = cluster["tls-server-name"].Text,
            Proxy = ReadProxy(cluster),
        };
        if (access.ServerName.Length > 0 && Uri.CheckHostName(access.ServerName) == UriHostNameType.Unknown)
        {
            throw cluster.Error($"tls-server-name takes a host's name, not \"{access.ServerName}\"");
        }

        return access is { SkipsVerification: true, CABundle.Text.Length: > 0 }
            ? throw cluster.Error("with insecure-skip-tls-verify the certificate-authority would be ignored: "
                + "remove one of them")
            : access;
    }

    /// <summary>The cluster as JSON, for a plugin that asks for it (client-go, rest/exec.go).</summary>
    public static string Describe(ConfigEntry cluster, ServerAccess access)
    {
        var text = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(text);
        json.WriteStartObject();
        foreach (string name in PluginTexts.Where(HasText))
        {
            json.WriteString(name, cluster[name].Text);
        }

        foreach (string name in PluginSwitches.Where(IsTrue))
        {
            json.WriteBoolean(name, true);
        }

        if (access.CABundle.Text.Length > 0)
        {
            json.WriteBase64String("certificate-authority-data", Encoding.UTF8.GetBytes(access.CABundle.Text));
        }

        if (cluster["extensions"].Items.FirstOrDefault(static extension => extension["name"].Text == PluginExtension)
            is { } own)
        {
            json.WritePropertyName("config");
            own["extension"].WriteTo(json);
        }

        json.WriteEndObject();
        json.Flush();
        return Encoding.UTF8.GetString(text.WrittenSpan);

        bool HasText(string name) => cluster[name].Text.Length > 0;

        bool IsTrue(string name) => cluster[name].IsTrue;
    }

    private static Uri ReadServer(ConfigEntry cluster, bool isWebhook)
    {
        string address = cluster["server"].Text;
        if (address.Length == 0)
        {
            throw new FormatException($"no server found for {cluster.Title}");
        }

        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? server) || server.Scheme is not ("https" or "http"))
        {
            throw cluster.Error($"server takes an address such as https://host:6443, not \"{address}\"");
        }

        return server.UserInfo.Length > 0 && !isWebhook
            ? throw cluster.Error("the server's address has a user: move that to username and password of a user")
            : RequireDecimal(cluster, "server", server);
    }

    private static Uri? ReadProxy(ConfigEntry cluster)
    {
        string address = cluster["proxy-url"].Text;
        if (address.Length == 0)
        {
            return null;
        }

        // The error leaves the address out, since it may have a password.
        return Uri.TryCreate(address, UriKind.Absolute, out Uri? proxy) && proxy.Scheme is "http" or "https" or "socks5"
            ? RequireDecimal(cluster, "proxy-url", proxy)
            : throw cluster.Error("proxy-url takes an address that begins with http://, https:// or socks5://");
    }

    /// <summary>
    /// Uri reads 010.0.0.1 as 8.0.0.1. For Go it is no address (net/netip, parseIPv4Fields), so credentials must not be
    /// sent there.
    /// </summary>
    private static Uri RequireDecimal(ConfigEntry cluster, string field, Uri url) =>
        url.HostNameType == UriHostNameType.IPv4
        && url.OriginalString.Trim().Split('/', '\\', '?', '#')[2].Split('@')[^1].Split(':')[0] is var host
        && IPText.Expand(host) != url.Host
            ? throw cluster.Error($"{field} takes four decimal numbers without leading zeros, not \"{host}\"")
            : url;
}
