using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A real file of an <see cref="OverlayDisk"/>, and the few writes that seem to have changed it.</summary>
internal sealed class OverlayFile(string path)
{
    private readonly Lock _lock = new();
    private readonly List<(long Offset, ReadOnlyMemory<byte> Bytes)> _writes = [];
    private long _realBytesMax = long.MaxValue;
    private long _lengthMin;

    public IDiskFile Open() => new Handle(this, RealDisk.OpenForReading(path));

    private long Measure(long realBytes)
    {
        lock (_lock)
        {
            return Math.Max(Math.Min(realBytes, _realBytesMax), _lengthMin);
        }
    }

    /// <summary>Lays the changes over the bytes that were read from the real file, and returns their count.</summary>
    private int Cover(long offset, Span<byte> destination, int read)
    {
        lock (_lock)
        {
            int real = (int)Math.Clamp(_realBytesMax - offset, 0, read);
            int count = (int)Math.Clamp(_lengthMin - offset, real, destination.Length);
            destination[real..count].Clear();
            foreach ((long start, ReadOnlyMemory<byte> bytes) in _writes)
            {
                long first = Math.Max(start, offset);
                long end = Math.Min(start + bytes.Length, offset + count);
                if (first < end)
                {
                    bytes.Span[(int)(first - start)..(int)(end - start)].CopyTo(destination[(int)(first - offset)..]);
                }
            }

            return count;
        }
    }

    private void Add(long offset, ReadOnlySpan<byte> source)
    {
        lock (_lock)
        {
            if (!source.IsEmpty)
            {
                _writes.Add((offset, source.ToArray()));
                _lengthMin = Math.Max(_lengthMin, offset + source.Length);
            }
        }
    }

    private void Cut(long length)
    {
        lock (_lock)
        {
            _realBytesMax = Math.Min(_realBytesMax, length);
            _lengthMin = length;
            for (int number = 0; number < _writes.Count; number++)
            {
                (long start, ReadOnlyMemory<byte> bytes) = _writes[number];
                _writes[number] = (start, bytes[..(int)Math.Clamp(length - start, 0, bytes.Length)]);
            }
        }
    }

    private sealed class Handle(OverlayFile file, IDiskFile real) : IDiskFile
    {
        public long Length => file.Measure(real.Length);

        public int Read(long offset, Span<byte> destination) =>
            file.Cover(offset, destination, real.Read(offset, destination));

        public void Write(long offset, ReadOnlySpan<byte> source) => file.Add(offset, source);

        public void WriteDurable(long offset, ReadOnlySpan<byte> source) => file.Add(offset, source);

        public void Sync()
        {
            // No change outlasts the process.
        }

        public void Truncate(long length) => file.Cut(length);

        public void Dispose() => real.Dispose();
    }
}
