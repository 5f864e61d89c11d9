namespace Keelson.Bench.Load.Transport;

/// <summary>
/// One open stream of a connection: whose it is, its windows, and a message that is not complete yet.
/// </summary>
internal sealed class StreamState
{
    public int Tag { get; set; }

    /// <summary>False once a unary call has its message: it has succeeded, and its trailers are ignored.</summary>
    public bool WantsStatus { get; set; }

    /// <summary>Only one message is expected.</summary>
    public bool IsUnary { get; set; }

    public long SendWindow { get; set; }

    public long ReceivedBytes { get; set; }

    public byte[] Partial { get; set; } = [];

    public int PartialLength { get; set; }
}
