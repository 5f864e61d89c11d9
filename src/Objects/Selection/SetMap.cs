namespace Keelson.Objects.Selection;

/// <summary>Sets of values by key. A key is dropped with its last value.</summary>
internal sealed class SetMap<TKey, TValue>
    where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<TValue>> _sets = [];

    public IReadOnlyCollection<TKey> Keys => _sets.Keys;

    /// <summary>Valid until the next change.</summary>
    public IReadOnlyCollection<TValue> this[TKey key] =>
        _sets.TryGetValue(key, out HashSet<TValue>? set) ? set : Array.Empty<TValue>();

    public void Add(TKey key, TValue value)
    {
        if (!_sets.TryGetValue(key, out HashSet<TValue>? set))
        {
            _sets[key] = set = [];
        }

        set.Add(value);
    }

    public void Remove(TKey key, TValue value)
    {
        if (_sets.TryGetValue(key, out HashSet<TValue>? set) && set.Remove(value) && set.Count == 0)
        {
            _sets.Remove(key);
        }
    }
}
