using System.Net;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Rpc.Tunnels;

/// <summary>What a master wants to reach. An address would not name a node: two networks can share it.</summary>
/// <param name="Pod">The address and port of one of the node's pods; null for the node's own port.</param>
internal sealed record TunnelTarget(string Node, IPEndPoint? Pod = null)
{
    /// <summary>Null for a target that this release does not know.</summary>
    public static TunnelTarget? Read(ReadOnlySpan<byte> text) => Encoding.UTF8.GetString(text).Split(' ') switch
    {
        [var node] => new(node),
        [var node, var pod] when IPText.TryParseEndPoint(pod, out IPEndPoint? address) => new(node, address),
        _ => null,
    };

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(ToString());

    public override string ToString() => Pod is null ? Node : $"{Node} {Pod}";
}
