namespace Keelson.StoreServer.Peers;

/// <summary>The other side violated the peer protocol, which ends the connection.</summary>
internal sealed class PeerProtocolException(string message) : Exception(message);
