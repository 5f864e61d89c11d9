namespace Keelson.Rpc.Framing;

/// <summary>Status codes and texts for invalid gRPC framing, as in grpc-go 1.7x.</summary>
internal static class FrameErrors
{
    public static readonly RpcStatus UnexpectedEnd = new(StatusCode.Internal, "unexpected EOF");

    public static readonly RpcStatus CompressedWithoutEncoding =
        new(StatusCode.Internal, "grpc: compressed flag set with identity or empty encoding");

    public static readonly RpcStatus DamagedCompression =
        new(StatusCode.Internal, "grpc: failed to decompress the received message");

    public static RpcStatus UnknownFlag(byte flag) => new(
        StatusCode.Internal,
        string.Create(CultureInfo.InvariantCulture, $"grpc: received unexpected payload format {flag}"));

    public static RpcStatus UnknownEncoding(string encoding) => new(
        StatusCode.Unimplemented,
        $"grpc: Decompressor is not installed for grpc-encoding \"{encoding}\"");

    public static RpcStatus TooLargeExpanded(int lengthMax) => new(
        StatusCode.ResourceExhausted,
        string.Create(
            CultureInfo.InvariantCulture,
            $"grpc: received message after decompression larger than max {lengthMax}"));
}
