using System.Buffers;
using System.Runtime.CompilerServices;

namespace Keelson.Base.Codec;

/// <summary>A growable buffer in pooled memory, for responses whose size is not known in advance.</summary>
/// <remarks>
/// One owner. <see cref="Release"/> gives the memory back, after which no span taken from it may be used; a buffer that
/// is simply dropped costs the pool an array and nothing else, so it is not disposable.
/// </remarks>
internal class PooledBuffer : IBufferWriter<byte>
{
    private const int FirstBytes = 512;

    /// <summary>An overflowed buffer keeps at most this much memory, or the size of a single write.</summary>
    private const int ScratchBytesMax = 1 << 20;

    /// <summary>Longer arrays come from <see cref="LargeArrays"/>.</summary>
    private const int PooledBytesMax = 1 << 20;

    private byte[] _bytes = [];
    private int _capacity;
    private int _bytesMax;

    /// <summary>Bytes written so far.</summary>
    public int Length { get; private set; }

    /// <summary>
    /// Whether the message exceeded its limit: its content is gone, and further writes are discarded.
    /// </summary>
    public bool IsOverflown { get; private set; }

    /// <summary>Whether the content takes half of what <see cref="GiveUpAbove"/> allows.</summary>
    internal bool IsHalfFull => Length >= _bytesMax / 2;

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    public ReadOnlyMemory<byte> WrittenMemory => _bytes.AsMemory(0, Length);

    /// <summary>
    /// Until it is cleared, the buffer discards its content above this size, instead of throwing when no array can hold
    /// it. For writers that must not fail halfway.
    /// </summary>
    public void GiveUpAbove(int bytesMax)
    {
        Invariant.Require(bytesMax > 0 && Length <= bytesMax);
        _bytesMax = bytesMax;
        _capacity = Math.Min(_bytes.Length, bytesMax);
    }

    /// <summary>Overflows now if so much other memory, which a writer needs first, is above the limit.</summary>
    internal void GiveUpIfAbove(long bytes)
    {
        if (_bytesMax > 0 && bytes > _bytesMax)
        {
            Overflow(0);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Clear()
    {
        Length = 0;
        _bytesMax = 0;
        _capacity = _bytes.Length;
        IsOverflown = false;
    }

    /// <summary>Takes back what was written after the first bytes.</summary>
    public void Truncate(int length)
    {
        Invariant.Require(length >= 0 && length <= Length);
        Length = length;
    }

    /// <summary>What was written from here on, to be changed or moved.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    protected Span<byte> WrittenFrom(int start) => _bytes.AsSpan(start, Length - start);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Advance(int count)
    {
        Invariant.Require(count >= 0 && Length + count <= _bytes.Length);
        Length += count;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Grow(sizeHint);
        return _bytes.AsSpan(Length);
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Grow(sizeHint);
        return _bytes.AsMemory(Length);
    }

    /// <summary>Replaces the content by that of another buffer, without a copy. The other is empty then.</summary>
    internal void TakeOver(PooledBuffer other)
    {
        (_bytes, other._bytes) = (other._bytes, _bytes);
        Clear();
        Length = other.Length;
        other.Clear();
    }

    /// <summary>Gives the memory back; the buffer is empty and may be used again.</summary>
    public void Release()
    {
        Return(_bytes);
        _bytes = [];
        Clear();
    }

    /// <exception cref="MessageTooLargeException">No array can hold it.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Grow(int sizeHint)
    {
        long wanted = (long)Length + Math.Max(sizeHint, 1);
        if (wanted > _capacity)
        {
            GrowTo(wanted, sizeHint);
        }
    }

    private void GrowTo(long wanted, int sizeHint)
    {
        bool givesUp = _bytesMax > 0;
        long bytesMax = givesUp ? _bytesMax : Array.MaxLength;
        if (IsOverflown || (givesUp && wanted > bytesMax))
        {
            Overflow(sizeHint);
            return;
        }

        if (wanted > bytesMax)
        {
            throw new MessageTooLargeException(wanted);
        }

        Enlarge(wanted, bytesMax);
    }

    /// <summary>From now on, each write is overwritten by the next one.</summary>
    private void Overflow(int sizeHint)
    {
        IsOverflown = true;
        Length = 0;
        int scratch = Math.Max(sizeHint, FirstBytes);
        if (_bytes.Length < scratch || _bytes.Length > ScratchBytesMax)
        {
            Replace(scratch);
        }

        _capacity = _bytes.Length;
    }

    private void Enlarge(long wanted, long bytesMax)
    {
        long doubled = Math.Min(2L * _bytes.Length, bytesMax);
        Replace((int)Math.Max(Math.Max(wanted, doubled), FirstBytes));
        _capacity = (int)Math.Min(_bytes.Length, bytesMax);
    }

    /// <summary>Moves what is written into other memory.</summary>
    private void Replace(int length)
    {
        byte[] other = length <= PooledBytesMax
            ? BytePool.Rent(length)
            : LargeArrays.Rent(length);
        Written.CopyTo(other);
        Return(_bytes);
        _bytes = other;
    }

    private static void Return(byte[] bytes)
    {
        if (bytes.Length > PooledBytesMax)
        {
            LargeArrays.Return(bytes);
        }
        else if (bytes.Length > 0)
        {
            BytePool.Return(bytes);
        }
    }
}
