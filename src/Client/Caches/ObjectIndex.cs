namespace Keelson.Client.Caches;

/// <summary>Finds objects by a value that is computed from them.</summary>
/// <param name="valuesOf">The values of an object; it must always give the same ones for the same object.</param>
internal sealed class ObjectIndex<T>(Func<T, IEnumerable<string>> valuesOf)
    where T : KubernetesObject
{
    private readonly Dictionary<string, ObjectSet<T>> _byValue = new(StringComparer.Ordinal);

    public Func<T, IEnumerable<string>> ValuesOf => valuesOf;

    public IReadOnlyCollection<string> Values => _byValue.Keys;

    public int Count(string value) => _byValue.GetValueOrDefault(value)?.Count ?? 0;

    public IReadOnlyList<T> Find(string value) =>
        _byValue.TryGetValue(value, out ObjectSet<T>? found) ? found.List() : [];

    /// <summary>Moves an object to where its new state belongs.</summary>
    /// <param name="before">Null for an object that is new.</param>
    /// <param name="after">Null for one that is gone.</param>
    public void Change(ObjectKey key, T? before, T? after)
    {
        string[] values = after is null ? [] : [.. valuesOf(after)];
        foreach (string value in before is null ? [] : valuesOf(before))
        {
            if (!values.Contains(value))
            {
                Remove(key, value);
            }
        }

        foreach (string value in values)
        {
            if (!_byValue.TryGetValue(value, out ObjectSet<T>? found))
            {
                _byValue.Add(value, found = new ObjectSet<T>());
            }

            found.Set(key, after!);
        }
    }

    private void Remove(ObjectKey key, string value)
    {
        if (_byValue.TryGetValue(value, out ObjectSet<T>? found))
        {
            found.Remove(key);
            if (found.Count == 0)
            {
                _byValue.Remove(value);
            }
        }
    }
}
