namespace Keelson.Simulation.Disk;

/// <summary>
/// File contents in pages that clones share until one of them is written to. This makes it cheap to clone a disk for
/// every crash point. Missing pages read as zeros.
/// </summary>
internal sealed class PagedBytes
{
    private const int PageBytes = 4096;
    private readonly List<Page?> _pages = [];

    public long Length { get; private set; }

    public PagedBytes Clone()
    {
        var clone = new PagedBytes { Length = Length };
        foreach (Page? page in _pages)
        {
            if (page is not null)
            {
                page.Shared = true;
            }

            clone._pages.Add(page);
        }

        return clone;
    }

    public int Read(long offset, Span<byte> destination)
    {
        int total = (int)Math.Clamp(Length - offset, 0, destination.Length);
        int done = 0;
        while (done < total)
        {
            (int index, int within, int count) = Locate(offset + done, total - done);
            Span<byte> part = destination.Slice(done, count);
            if (index < _pages.Count && _pages[index] is { } page)
            {
                page.Span.Slice(within, count).CopyTo(part);
            }
            else
            {
                part.Clear();
            }

            done += count;
        }

        return total;
    }

    /// <summary>Whole pages are shared with <paramref name="source"/>, which must not be modified any more.</summary>
    public void Write(long offset, byte[] source, int start, int count)
    {
        int done = 0;
        while (done < count)
        {
            (int index, int within, int length) = Locate(offset + done, count - done);
            if (length == PageBytes)
            {
                Reach(index);
                _pages[index] = new Page(source, start + done) { Shared = true };
            }
            else
            {
                source.AsSpan(start + done, length).CopyTo(Own(index)[within..]);
            }

            done += length;
        }

        if (count != 0)
        {
            Length = Math.Max(Length, offset + count);
        }
    }

    public void SetLength(long length)
    {
        if (length < Length)
        {
            int kept = (int)((length + PageBytes - 1) / PageBytes);
            _pages.RemoveRange(Math.Min(kept, _pages.Count), Math.Max(0, _pages.Count - kept));
            int within = (int)(length % PageBytes);
            if (within > 0 && kept <= _pages.Count && _pages[kept - 1] is not null)
            {
                Own(kept - 1)[within..].Clear();
            }
        }

        Length = length;
    }

    public void Flip(long offset, int bit)
    {
        if (offset < Length)
        {
            (int index, int within, _) = Locate(offset, 1);
            Own(index)[within] ^= (byte)(1 << bit);
        }
    }

    private static (int Index, int Within, int Count) Locate(long offset, int wanted)
    {
        int within = (int)(offset % PageBytes);
        return ((int)(offset / PageBytes), within, Math.Min(wanted, PageBytes - within));
    }

    private Span<byte> Own(int index)
    {
        Reach(index);
        Page? page = _pages[index];
        if (page is null || page.Shared)
        {
            page = new Page(page is null ? new byte[PageBytes] : page.Span.ToArray(), 0);
            _pages[index] = page;
        }

        return page.Span;
    }

    private void Reach(int index)
    {
        while (_pages.Count <= index)
        {
            _pages.Add(null);
        }
    }

    private sealed class Page(byte[] bytes, int start)
    {
        public Span<byte> Span => bytes.AsSpan(start, PageBytes);

        public bool Shared { get; set; }
    }
}
