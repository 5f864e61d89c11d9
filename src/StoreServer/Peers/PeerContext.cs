using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Peers;

/// <summary>What all peer connections share.</summary>
internal sealed record PeerContext(PeerOptions Options, PeerMetrics Metrics, ILogger Logger);
