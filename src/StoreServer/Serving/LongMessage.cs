using Keelson.Base.Codec;
using Keelson.Rpc.Framing;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Writes one message whose size is known, from parts. Over gRPC each part leaves before the next is read, so the
/// client gets what etcd would send, and the member needs no memory for it. The JSON gateway and callers in this
/// process need the message whole, and get it in one buffer.
/// </summary>
internal sealed class LongMessage(IBufferWriter<byte> output, ReadGates gates)
{
    /// <summary>Room for the fields around the parts.</summary>
    private const int HeadBytesMax = 1024;

    public bool IsStreamed => output is FrameWriter;

    /// <summary>The most bytes that the parts may have.</summary>
    public long BytesMax => (IsStreamed ? int.MaxValue : gates.WholeBytesMax) - HeadBytesMax;

    /// <summary>Writes the head; false, with nothing written, if the message cannot be that large.</summary>
    public bool TryBegin(ReadOnlySpan<byte> head, long partsBytes)
    {
        if (partsBytes > BytesMax)
        {
            return false;
        }

        int bytes = head.Length + (int)partsBytes;
        if (output is FrameWriter frames)
        {
            frames.Announce(bytes);
        }
        else if (!TryReserve(bytes))
        {
            return false;
        }

        output.Write(head);
        return true;
    }

    /// <exception cref="OperationCanceledException">The client has left.</exception>
    public async ValueTask WriteAsync(IAsyncEnumerable<ProtoBuffer> parts, CancellationToken cancellation)
    {
        await foreach (ProtoBuffer part in parts)
        {
            output.Write(part.Written);
            // The client may take long, and the connection counts only its own copy.
            part.Release();
            if (output is FrameWriter frames)
            {
                await frames.FlushPartAsync(cancellation);
            }
        }
    }

    private bool TryReserve(int bytes)
    {
        try
        {
            output.GetSpan(bytes);
            return true;
        }
        catch (OutOfMemoryException)
        {
            // A small heap may have no room for one large array, which harms nothing else.
            return false;
        }
    }
}
