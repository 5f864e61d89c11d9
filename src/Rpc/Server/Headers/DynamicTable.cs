namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// The headers that a client has sent and may refer to (RFC 7541, section 2.3.2). The newest has the index 0; the
/// oldest leave when the table grows over its limit.
/// </summary>
internal sealed class DynamicTable
{
    /// <summary>The limit without a setting (RFC 9113, section 6.5.2).</summary>
    public const int BytesMax = 4096;

    /// <summary>A power of two, so that positions wrap around without a division.</summary>
    private const int FirstCapacity = 16;

    private HeaderField[] _fields = [];
    private int _newest;
    private int _bytes;
    private int _limit = BytesMax;

    public int Count { get; private set; }

    public HeaderField Get(int index) => _fields[(_newest + index) & (_fields.Length - 1)];

    /// <summary>Changes the limit; false if it is above the one that the server has announced.</summary>
    public bool TryResize(int limit)
    {
        if (limit > BytesMax)
        {
            return false;
        }

        _limit = limit;
        Shrink(limit);
        return true;
    }

    /// <summary>A field that is larger than the table empties it.</summary>
    public void Add(HeaderField field)
    {
        Shrink(_limit - field.Size);
        if (field.Size > _limit)
        {
            return;
        }

        if (Count == _fields.Length)
        {
            Grow();
        }

        _newest = (_newest + _fields.Length - 1) % _fields.Length;
        _fields[_newest] = field;
        _bytes += field.Size;
        Count++;
    }

    private void Shrink(int limit)
    {
        while (Count > 0 && _bytes > limit)
        {
            Count--;
            ref HeaderField oldest = ref _fields[(_newest + Count) % _fields.Length];
            _bytes -= oldest.Size;
            oldest = default;
        }
    }

    private void Grow()
    {
        var larger = new HeaderField[Math.Max(FirstCapacity, _fields.Length * 2)];
        for (int index = 0; index < Count; index++)
        {
            larger[index] = Get(index);
        }

        _fields = larger;
        _newest = 0;
    }
}
