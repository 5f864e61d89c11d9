namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>
/// Why a node has no tunnel to a master. The node may have used another master since, so the newest reason counts.
/// </summary>
/// <param name="Reason">One of the words below. A later release may add some.</param>
/// <param name="AgeSeconds">The time since this master has last heard from the node.</param>
internal sealed record TunnelLack(string Node, string Reason, double AgeSeconds)
{
    /// <summary>It has said so through its last tunnel.</summary>
    public const string Stopped = "stopped";

    /// <summary>It has shown a certificate that has expired.</summary>
    public const string Expired = "expired";

    /// <summary>Its last tunnel has ended without a word.</summary>
    public const string Lost = "lost";
}
