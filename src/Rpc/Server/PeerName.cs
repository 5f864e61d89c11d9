using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>Formats the address of a client for logs.</summary>
public static class PeerName
{
    public static string Of(IHttpConnectionFeature? connection) =>
        connection?.RemoteIpAddress is { } address
            ? new System.Net.IPEndPoint(address, connection.RemotePort).ToString()
            : "unix";
}
