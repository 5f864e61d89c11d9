namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>Why a node has no tunnel. Masters report these words, and a later release may add some.</summary>
internal static class TunnelLack
{
    /// <summary>Its last tunnel ended while it still responded, as when its process ends.</summary>
    public const string Closed = "closed";

    /// <summary>It has shown a certificate that has expired.</summary>
    public const string Expired = "expired";
}
