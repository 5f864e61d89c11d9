using System.Net.Security;

namespace Keelson.StoreServer.Peers;

/// <summary>An encrypted connection between members.</summary>
internal sealed class PeerStream(Stream inner) : SslStream(inner, leaveInnerStreamOpen: false)
{
    /// <summary>See <see cref="Options.TransportSecurity.IsDismissed"/>. Known after the TLS handshake.</summary>
    public bool IsFromDismissed { get; set; }
}
