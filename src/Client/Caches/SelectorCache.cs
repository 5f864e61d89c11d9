using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Client.Caches;

/// <summary>Finds the objects whose selectors match some labels, such as the Services of a pod.</summary>
/// <param name="selectorOf">Null for an object that selects nothing.</param>
/// <param name="indexed">
/// Called once a new selector can be found. Lookups have missed it until then, although the informer had it.
/// </param>
internal sealed class SelectorCache<T>(Func<T, LabelSelector?> selectorOf, Action<T>? indexed = null)
    : IObjectHandler<T>
    where T : KubernetesObject
{
    private readonly Lock _lock = new();
    private readonly SelectorMap<ObjectKey> _selectors = new();

    public IReadOnlyList<ObjectKey> Find(string ns, Dictionary<string, string>? labels)
    {
        lock (_lock)
        {
            return _selectors.Find(ns, labels);
        }
    }

    public void Added(T value)
    {
        Set(value, selectorOf(value));
        indexed?.Invoke(value);
    }

    public void Updated(T before, T after)
    {
        if (selectorOf(before) is not { } old || selectorOf(after)?.DeepEquals(old) != true)
        {
            Added(after);
        }
    }

    public void Deleted(T last) => Set(last, null);

    private void Set(T value, LabelSelector? selector)
    {
        lock (_lock)
        {
            _selectors.Set(
                ObjectKey.Of(value), value.Metadata.Namespace, selector is null ? null : LabelSelectors.Read(selector));
        }
    }
}
