using Keelson.Base.Identity;

namespace Keelson.Base.Memory;

/// <summary>
/// One item per entry for a consecutive range of a log. It grows at its end and shrinks at both ends. The cost of
/// adding, reading and dropping does not depend on its size.
/// </summary>
internal sealed class LogList<T>
{
    private readonly List<T> _items = [];
    private int _dropped;

    public int Count => _items.Count - _dropped;

    /// <summary>The index of the first item; if there is none, that of the next one.</summary>
    public LogIndex First { get; private set; } = new(1);

    public LogIndex Last => new(First.Value + Count - 1);

    public T Of(LogIndex index)
    {
        Invariant.Require(index >= First && index <= Last);
        return _items[(int)(index.Value - First.Value) + _dropped];
    }

    /// <summary>Adds the item for the entry after the last one.</summary>
    public void Add(T item) => _items.Add(item);

    public void DropLast()
    {
        Invariant.Require(Count > 0);
        _items.RemoveAt(_items.Count - 1);
    }

    public void DropFirst()
    {
        Invariant.Require(Count > 0);
        _items[_dropped] = default!;
        _dropped++;
        First = First.Next;
        // Amortized: the items that are moved are no more than those that were dropped.
        if (_dropped > _items.Count / 2)
        {
            _items.RemoveRange(0, _dropped);
            _dropped = 0;
        }
    }

    /// <summary>Drops all; the next item is this entry's.</summary>
    public void Clear(LogIndex next)
    {
        _items.Clear();
        _dropped = 0;
        First = next;
    }
}
