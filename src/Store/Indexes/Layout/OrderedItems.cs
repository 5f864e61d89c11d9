using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Keelson.Store.Indexes.Layout;

/// <summary>The items of a view by their names, which enumerate in the order of an index. It never changes.</summary>
internal sealed class OrderedItems<T> : IReadOnlyDictionary<Bytes, T>
{
    private readonly ImmutableDictionary<Bytes, Bytes> _entries;
    private readonly ImmutableSortedDictionary<Bytes, KeyValuePair<Bytes, T>> _items;

    public OrderedItems(IComparer<Bytes> order)
        : this([], ImmutableSortedDictionary.Create<Bytes, KeyValuePair<Bytes, T>>(order))
    {
    }

    private OrderedItems(
        ImmutableDictionary<Bytes, Bytes> entries, ImmutableSortedDictionary<Bytes, KeyValuePair<Bytes, T>> items)
    {
        _entries = entries;
        _items = items;
    }

    public int Count => _items.Count;

    public IEnumerable<Bytes> Keys => _items.Values.Select(static item => item.Key);

    public IEnumerable<T> Values => _items.Values.Select(static item => item.Value);

    public T this[Bytes key] => _items[_entries[key]].Value;

    /// <param name="entry">Decides its place.</param>
    public OrderedItems<T> With(Bytes name, Bytes entry, T value)
    {
        OrderedItems<T> others = Without(name);
        return new(others._entries.Add(name, entry), others._items.Add(entry, new(name, value)));
    }

    public OrderedItems<T> Without(Bytes name) =>
        _entries.TryGetValue(name, out Bytes entry) ? new(_entries.Remove(name), _items.Remove(entry)) : this;

    public bool ContainsKey(Bytes key) => _entries.ContainsKey(key);

    public bool TryGetValue(Bytes key, [MaybeNullWhen(false)] out T value)
    {
        bool isFound = _entries.TryGetValue(key, out Bytes entry);
        value = isFound ? _items[entry].Value : default;
        return isFound;
    }

    public IEnumerator<KeyValuePair<Bytes, T>> GetEnumerator() => _items.Values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
