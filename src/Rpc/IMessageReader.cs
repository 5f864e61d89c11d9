namespace Keelson.Rpc;

/// <summary>The messages that the other side sends in one call. One read at a time.</summary>
public interface IMessageReader
{
    /// <summary>
    /// The next message, or null at the end. The bytes are valid until the next read. A damaged, truncated or too large
    /// stream also ends in null; the code that runs the call reports the reason.
    /// </summary>
    ValueTask<ReadOnlyMemory<byte>?> ReadAsync();
}
