using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// Reads the records of a segment through a window of native memory. Results are valid until the next read.
/// </summary>
internal sealed class LogReader : IDisposable
{
    /// <summary>A start reads only the first block of most segments. Further reads use a larger window.</summary>
    private const int FirstWindowBytes = LogOptions.BlockBytes;

    private const int WindowBytes = 1 << 18;
    private readonly IDiskFile _file;
    private readonly long _segment;
    private NativeBlock _buffer;
    private ulong? _incarnation;
    private int _windowStart;
    private int _windowLength;

    public LogReader(IDisk disk, long segment)
    {
        _segment = segment;
        _file = disk.Open(LogSegmentName.Of(segment), DiskOpenMode.Existing);
        Length = (int)Math.Min(_file.Length, LogOptions.SegmentBytesMax);
    }

    public int Length { get; }

    public IDiskFile File => _file;

    /// <summary>Why the last record was rejected.</summary>
    public string Error { get; set; } = "";

    /// <summary>Whether a record was rejected because the file ends before it does.</summary>
    public bool HasMetEnd { get; private set; }

    /// <summary>
    /// Reads the record at <paramref name="offset"/>, header and payload; false unless both are undamaged and belong to
    /// this segment.
    /// </summary>
    /// <exception cref="StoreVersionException">A newer program wrote the record.</exception>
    public bool TryRead(int offset, out LogRecordHeader header, out ReadOnlySpan<byte> record)
    {
        record = default;
        if (!LogRecordHeader.TryRead(View(offset, LogFormat.HeaderBytes), out header))
        {
            RefuseNewer(header);
            HasMetEnd = offset + LogFormat.HeaderBytes > Length;
            Error = "no undamaged record header";
            return false;
        }

        if (header.Segment != _segment || header.PayloadLength > Length - offset - LogFormat.HeaderBytes)
        {
            HasMetEnd = header.Segment == _segment;
            Error = $"a record header of segment {header.Segment:x}, sequence {header.Sequence}";
            return false;
        }

        record = View(offset, header.RecordBytes);
        if (Crc32C.Compute(record[LogFormat.HeaderBytes..]) != header.PayloadChecksum)
        {
            Error = $"a damaged payload of sequence {header.Sequence}";
            return false;
        }

        if (offset == 0)
        {
            _incarnation = header.Incarnation;
        }

        return true;
    }

    /// <summary>Up to <paramref name="count"/> bytes; fewer at the end of the file.</summary>
    public ReadOnlySpan<byte> View(int offset, int count)
    {
        count = Math.Max(0, Math.Min(count, Length - offset));
        if (offset < _windowStart || offset + count > _windowStart + _windowLength)
        {
            Load(offset, count);
        }

        int within = offset - _windowStart;
        return _buffer.Span.Slice(within, Math.Min(count, _windowLength - within));
    }

    /// <summary>Idempotent: a caller that fails to open the next segment disposes of this reader twice.</summary>
    public void Dispose()
    {
        _file.Dispose();
        FreeBuffer();
    }

    private void FreeBuffer()
    {
        _buffer.Free();
        _buffer = default;
    }

    /// <summary>
    /// A newer program's record must not be taken for the end of the log. There are no false matches: old records in a
    /// recycled file name another segment, and a value that looks like a record cannot know this segment's incarnation.
    /// </summary>
    private void RefuseNewer(in LogRecordHeader header)
    {
        if (header.Segment == _segment && (_incarnation is null || header.Incarnation == _incarnation))
        {
            FileFormat.Log.Reads(header.Version, LogSegmentName.Of(_segment));
        }
    }

    private void Load(int offset, int count)
    {
        int window = Math.Max(count, offset == 0 ? FirstWindowBytes : WindowBytes);
        if (window > _buffer.Length)
        {
            FreeBuffer();
            _buffer = NativeBlock.Allocate(window);
        }

        _windowStart = offset;
        _windowLength = 0;
        int wanted = Math.Min(_buffer.Length, Length - offset);
        _windowLength = wanted <= 0 ? 0 : _file.Read(offset, _buffer.Span[..wanted]);
    }
}
