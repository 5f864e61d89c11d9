using System.Net;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.Transport;

/// <summary>Where a server in a pod listens.</summary>
/// <param name="Text">Host and port, for a URL.</param>
/// <param name="Via">What to ask its node's tunnel for; null if its node is not known.</param>
internal sealed record PodAuthority(string Text, TunnelTarget? Via = null)
{
    public static PodAuthority Of(IPEndPoint address, string? node) =>
        new($"{address}", string.IsNullOrEmpty(node) ? null : new TunnelTarget(node, address));

    public static PodAuthority Of(UrlAuthority authority, string? node) =>
        IPText.TryParseEndPoint(authority.Text, out IPEndPoint? address) ? Of(address, node) : new(authority.Text);

    public override string ToString() => Text;
}
