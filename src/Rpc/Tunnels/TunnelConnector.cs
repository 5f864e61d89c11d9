namespace Keelson.Rpc.Tunnels;

/// <summary>Opens a connection to a target.</summary>
/// <exception cref="TunnelRefusedException">The target is not one that may be reached this way.</exception>
internal delegate Task<Stream> TunnelConnector(TunnelTarget target, CancellationToken cancellation);
