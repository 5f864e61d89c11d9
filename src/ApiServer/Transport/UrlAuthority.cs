using System.Net;

namespace Keelson.ApiServer.Transport;

/// <summary>A host and a port from an object, which mean the same in a URL and can be no other part of it.</summary>
internal sealed class UrlAuthority
{
    private UrlAuthority(string text) => Text = text;

    public string Text { get; }

    /// <summary>Null unless the host is an IP address or a DNS name, and the port is valid.</summary>
    public static UrlAuthority? Of(string host, int? port) => port is not (> 0 and <= IPEndPoint.MaxPort) ? null
        : IPText.TryParse(host, out IPAddress? address) ? new($"{new IPEndPoint(address, port.Value)}")
        : Uri.CheckHostName(host) == UriHostNameType.Dns ? new($"{host}:{port}")
        : null;
}
