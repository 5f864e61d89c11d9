namespace Keelson.Base.Codec;

/// <summary>A message grew beyond what one array, and one gRPC message, can hold. Only that response fails.</summary>
internal sealed class MessageTooLargeException(long bytes) : Exception($"a message of at least {bytes} bytes")
{
    public long Bytes => bytes;
}
