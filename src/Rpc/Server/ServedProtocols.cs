using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections;

namespace Keelson.Rpc.Server;

/// <summary>What runs a connection once its protocol is known.</summary>
/// <param name="Options">Times and limits.</param>
/// <param name="Http1">Kestrel.</param>
/// <param name="Http2">This project's own.</param>
internal sealed record ServedProtocols(HttpServerOptions Options, ConnectionDelegate Http1, Http2Delegate Http2);
