using System.IO.Compression;

namespace Keelson.ApiServer.Serializers;

/// <summary>A part of an encoded list that waits in memory until the list's length is known.</summary>
/// <param name="content">Belongs to the piece from now on.</param>
internal sealed class ListPiece(PooledBuffer content)
{
    private const int FastestQuality = 0;

    /// <summary>Enough for matches across a whole piece of 256 KiB.</summary>
    private const int WindowBits = 18;

    private byte[]? _compressed;

    /// <summary>The length in the response.</summary>
    public int Length { get; } = content.Length;

    /// <summary>The memory that the piece takes while it waits.</summary>
    public int BufferedBytes => _compressed?.Length ?? Length;

    /// <summary>Leaves the piece as it is unless it shrinks.</summary>
    public void Compress()
    {
        var scratch = new PooledBuffer();
        Span<byte> target = scratch.GetSpan(Length)[..Length];
        if (BrotliEncoder.TryCompress(content.Written, target, out int length, FastestQuality, WindowBits))
        {
            _compressed = target[..length].ToArray();
            content.Release();
        }

        scratch.Release();
    }

    /// <summary>The bytes for the response, which are valid until <see cref="Release"/>.</summary>
    public ReadOnlyMemory<byte> Open()
    {
        if (_compressed is not null)
        {
            bool isRestored = BrotliDecoder.TryDecompress(_compressed, content.GetSpan(Length), out int length);
            Invariant.Require(isRestored && length == Length);
            content.Advance(length);
            _compressed = null;
        }

        return content.WrittenMemory;
    }

    public void Release() => content.Release();
}
