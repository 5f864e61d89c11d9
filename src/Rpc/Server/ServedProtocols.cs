using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections;

namespace Keelson.Rpc.Server;

/// <summary>What runs a connection once its protocol is known.</summary>
/// <param name="Options">Times and limits.</param>
internal sealed record ServedProtocols(HttpServerOptions Options, ConnectionDelegate Http1, Http2Delegate Http2);
