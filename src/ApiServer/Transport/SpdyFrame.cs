namespace Keelson.ApiServer.Transport;

/// <summary>What the server says about a stream.</summary>
/// <param name="Data">Valid until the next frame is read. Empty if the server only accepts or ends the stream.</param>
/// <param name="IsLast">The server sends nothing more in this stream.</param>
internal readonly record struct SpdyFrame(int Stream, ReadOnlyMemory<byte> Data, bool IsLast);
