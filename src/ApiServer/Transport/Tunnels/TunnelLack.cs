namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>Why a node has no tunnel. Masters report these words, and a later release may add some.</summary>
internal static class TunnelLack
{
    /// <summary>It has said so through its last tunnel.</summary>
    public const string Stopped = "stopped";

    /// <summary>It has shown a certificate that has expired.</summary>
    public const string Expired = "expired";
}
