namespace Keelson.Rpc.Server;

/// <summary>The client broke a rule of HTTP/2, so that its connection ends.</summary>
internal sealed class Http2Exception(Http2Error error, string message) : Exception(message)
{
    public Http2Error Error { get; } = error;
}
