using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Keelson.Store.Indexes.Layout;

/// <summary>The items of a view by their names, which enumerate in the order of a query. It never changes.</summary>
internal sealed class OrderedItems<T>(
    ImmutableDictionary<Bytes, OrderedItems<T>.Placed> byName, ImmutableSortedSet<OrderedItems<T>.Placed> inOrder)
    : IReadOnlyDictionary<Bytes, T>
{
    public int Count => inOrder.Count;

    public IEnumerable<Bytes> Keys => inOrder.Select(static item => item.Name);

    public IEnumerable<T> Values => inOrder.Select(static item => item.Value);

    public T this[Bytes key] => byName[key].Value;

    public bool ContainsKey(Bytes key) => byName.ContainsKey(key);

    public bool TryGetValue(Bytes key, [MaybeNullWhen(false)] out T value)
    {
        value = byName.TryGetValue(key, out Placed? item) ? item.Value : default;
        return item is not null;
    }

    public IEnumerator<KeyValuePair<Bytes, T>> GetEnumerator() =>
        inOrder.Select(static item => KeyValuePair.Create(item.Name, item.Value)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <param name="Entry">Decides its place.</param>
    internal sealed record Placed(Bytes Name, Bytes Entry, T Value);

    /// <summary>Its results share all that has not changed between them.</summary>
    internal sealed class Builder(IComparer<Bytes> order)
    {
        private readonly ImmutableDictionary<Bytes, Placed>.Builder _byName =
            ImmutableDictionary.CreateBuilder<Bytes, Placed>();

        private readonly ImmutableSortedSet<Placed>.Builder _inOrder = ImmutableSortedSet.CreateBuilder(
            Comparer<Placed>.Create((one, other) => order.Compare(one.Entry, other.Entry)));

        /// <summary>The name must be new.</summary>
        public void Add(Bytes name, Bytes entry, T value)
        {
            var item = new Placed(name, entry, value);
            _byName.Add(name, item);
            _inOrder.Add(item);
        }

        public void Remove(Bytes name)
        {
            if (_byName.TryGetValue(name, out Placed? item))
            {
                _byName.Remove(name);
                _inOrder.Remove(item);
            }
        }

        public OrderedItems<T> ToImmutable() => new(_byName.ToImmutable(), _inOrder.ToImmutable());
    }
}
