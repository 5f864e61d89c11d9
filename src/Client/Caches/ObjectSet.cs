namespace Keelson.Client.Caches;

/// <summary>Objects by name. Reading all of them again costs nothing until one has changed.</summary>
internal sealed class ObjectSet<T>
    where T : KubernetesObject
{
    private readonly Dictionary<ObjectKey, T> _objects = [];
    private T[]? _list = [];

    public int Count => _objects.Count;

    public T? Find(ObjectKey key) => _objects.GetValueOrDefault(key);

    /// <returns>All objects; later changes are not visible in the list.</returns>
    public IReadOnlyList<T> List() => _list ??= [.. _objects.Values];

    public void Set(ObjectKey key, T value)
    {
        _objects[key] = value;
        _list = null;
    }

    public void Remove(ObjectKey key)
    {
        _objects.Remove(key);
        _list = null;
    }
}
