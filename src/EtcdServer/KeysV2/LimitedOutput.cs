namespace Keelson.EtcdServer.KeysV2;

/// <summary>Keeps a text up to a limit, and only counts what is longer.</summary>
internal sealed class LimitedOutput(int bytesMax) : IBufferWriter<byte>
{
    private readonly ArrayBufferWriter<byte> _kept = new();
    private byte[] _piece = new byte[1024];

    public long Bytes { get; private set; }

    public bool IsOverLimit => Bytes > bytesMax;

    public ReadOnlySpan<byte> Written => _kept.WrittenSpan;

    public void Advance(int count)
    {
        Bytes += count;
        if (!IsOverLimit)
        {
            _kept.Write(_piece.AsSpan(0, count));
        }
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_piece.Length < sizeHint)
        {
            _piece = new byte[sizeHint];
        }

        return _piece;
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
}
