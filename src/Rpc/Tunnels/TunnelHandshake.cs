using System.Net;

namespace Keelson.Rpc.Tunnels;

/// <summary>The request that turns a connection to an API server into a tunnel (docs/formats/tunnel.md).</summary>
internal static class TunnelHandshake
{
    /// <summary>A node asks for this path, and then serves streams.</summary>
    public const string NodePath = "/keelson/tunnel";

    /// <summary>Another master asks for this path, and then opens streams to this master's nodes.</summary>
    public const string MasterPath = "/keelson/tunnels";

    public const string Protocol = "keelson-tunnel/1";

    /// <summary>The node's name, which must be the one in its certificate.</summary>
    public const string NodeHeader = "Keelson-Node";

    /// <summary>The server's own address and port, by whichever address it was reached.</summary>
    public const string ServerHeader = "Keelson-Server";

    /// <summary>The servers to which the node has a tunnel already. They respond with 409.</summary>
    public const string KnownHeader = "Keelson-Known-Servers";

    public static bool IsPath(string path) => path is NodePath or MasterPath;

    public static HttpRequestMessage CreateRequest(Uri url)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url)
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        request.Headers.TryAddWithoutValidation("Upgrade", Protocol);
        return request;
    }
}
