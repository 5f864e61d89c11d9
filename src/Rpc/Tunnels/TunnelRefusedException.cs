using System.Text;

namespace Keelson.Rpc.Tunnels;

/// <summary>A stream was not opened, so nothing has been sent to its target.</summary>
internal sealed class TunnelRefusedException(TunnelRefusal reason, string message) : IOException(message)
{
    /// <summary>The text comes from another machine, and ends up in responses and logs.</summary>
    private const int TextLengthMax = 400;

    public TunnelRefusal Reason => reason;

    public static TunnelRefusedException Read(ReadOnlySpan<byte> payload)
    {
        if (payload.IsEmpty)
        {
            return new(TunnelRefusal.Failed, "the node has refused");
        }

        string text = Encoding.UTF8.GetString(payload[1..Math.Min(payload.Length, TextLengthMax)]);
        return new((TunnelRefusal)payload[0], string.Concat(text.Where(static each => !char.IsControl(each))));
    }

    public byte[] ToBytes() =>
        [(byte)Reason, .. Encoding.UTF8.GetBytes(Message[..Math.Min(Message.Length, TextLengthMax)])];
}
