namespace Keelson.Client.Caches;

/// <summary>Objects by name, and by the values of indexes. Each result is a consistent snapshot.</summary>
internal sealed class Indexer<T> : ILister<T>
    where T : KubernetesObject
{
    private readonly Lock _lock = new();
    private readonly ObjectSet<T> _all = new();
    private readonly ObjectIndex<T> _spaces = new(static value => [value.Metadata.Namespace]);
    private readonly Dictionary<string, ObjectIndex<T>> _indexes = new(StringComparer.Ordinal);

    /// <summary>Null if mutation detection is off.</summary>
    internal ChangeDetector<T>? Detector { get; init; }

    internal int Size
    {
        get
        {
            lock (_lock)
            {
                return _all.Count;
            }
        }
    }

    public T? Find(string space, string name)
    {
        Detector?.ThrowIfFound();
        lock (_lock)
        {
            return _all.Find(new ObjectKey(space, name));
        }
    }

    public IReadOnlyList<T> List(string space = "")
    {
        Detector?.ThrowIfFound();
        lock (_lock)
        {
            return space.Length == 0 ? _all.List() : _spaces.Find(space);
        }
    }

    /// <exception cref="ArgumentException">There is no such index.</exception>
    public IReadOnlyList<T> ByIndex(string index, string value)
    {
        Detector?.ThrowIfFound();
        lock (_lock)
        {
            return _indexes.TryGetValue(index, out ObjectIndex<T>? found)
                ? found.Find(value)
                : throw new ArgumentException($"Index with name {index} does not exist", nameof(index));
        }
    }

    /// <summary>Adds an index, which finds the objects that are there already, too.</summary>
    /// <exception cref="ArgumentException">The name belongs to an index with another function.</exception>
    public void AddIndex(string name, Func<T, IEnumerable<string>> valuesOf)
    {
        lock (_lock)
        {
            if (_indexes.TryGetValue(name, out ObjectIndex<T>? existing))
            {
                RequireSame(name, existing.ValuesOf, valuesOf);
                return;
            }

            var index = new ObjectIndex<T>(valuesOf);
            foreach (T value in _all.List())
            {
                index.Change(ObjectKey.Of(value), null, value);
            }

            _indexes.Add(name, index);
        }
    }

    /// <returns>The state before; null if the object is new.</returns>
    public T? Set(T value)
    {
        var key = ObjectKey.Of(value);
        lock (_lock)
        {
            T? before = _all.Find(key);
            _all.Set(key, value);
            ChangeIndexes(key, before, value);
            Detector?.Replace(before, value);
            return before;
        }
    }

    /// <returns>The removed object; null if there was none.</returns>
    public T? Remove(ObjectKey key)
    {
        lock (_lock)
        {
            if (_all.Find(key) is not { } before)
            {
                return null;
            }

            _all.Remove(key);
            ChangeIndexes(key, before, null);
            Detector?.Replace(before, null);
            return before;
        }
    }

    /// <summary>How many objects <see cref="ByIndex"/> would return, without copying them.</summary>
    internal int Count(string index, string value)
    {
        lock (_lock)
        {
            return _indexes[index].Count(value);
        }
    }

    /// <summary>The values under which an index has objects.</summary>
    internal string[] ListValues(string index)
    {
        lock (_lock)
        {
            return [.. _indexes[index].Values];
        }
    }

    private static void RequireSame(string name, Func<T, IEnumerable<string>> known, Func<T, IEnumerable<string>> given)
    {
        if (known != given)
        {
            throw new ArgumentException($"indexer conflict: {name} has another function already", nameof(name));
        }
    }

    private void ChangeIndexes(ObjectKey key, T? before, T? after)
    {
        _spaces.Change(key, before, after);
        foreach (ObjectIndex<T> index in _indexes.Values)
        {
            index.Change(key, before, after);
        }
    }
}
