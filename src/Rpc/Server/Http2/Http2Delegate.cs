using Microsoft.AspNetCore.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>Serves HTTP/2 on a stream until it ends.</summary>
/// <param name="connection">The connection of the stream.</param>
/// <param name="stream">Reads and writes what clients see, decrypted.</param>
/// <param name="first">What was read of it already.</param>
internal delegate Task Http2Delegate(ConnectionContext connection, Stream stream, ReadOnlyMemory<byte> first);
