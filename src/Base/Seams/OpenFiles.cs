namespace Keelson.Base.Seams;

/// <summary><see cref="OpenHandles{TSegment, TFile}"/> for files that are only read.</summary>
internal sealed class OpenFiles<TSegment>(int openMax, Func<TSegment, ulong> numberOf, Func<TSegment, IDiskFile> open)
    : IDisposable
{
    private readonly OpenHandles<TSegment, IDiskFile> _handles = new(openMax, numberOf, open);

    /// <summary>Reads until <paramref name="destination"/> is full or the file ends; returns the bytes read.</summary>
    public int Read(TSegment segment, long offset, Span<byte> destination)
    {
        using var held = _handles.Hold(segment);
        return held.File.Read(offset, destination);
    }

    /// <summary>The file's length in bytes.</summary>
    public long Length(TSegment segment)
    {
        using var held = _handles.Hold(segment);
        return held.File.Length;
    }

    /// <inheritdoc cref="OpenHandles{TSegment, TFile}.Close"/>
    public void Close(ulong number) => _handles.Close(number);

    /// <inheritdoc cref="OpenHandles{TSegment, TFile}.Dispose"/>
    public void Dispose() => _handles.Dispose();
}
