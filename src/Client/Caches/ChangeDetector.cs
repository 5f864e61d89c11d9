using Keelson.Base;

namespace Keelson.Client.Caches;

/// <summary>
/// Detects mutations of cached objects, which others read concurrently. It keeps a copy of each object, and so needs as
/// much memory as the cache.
/// </summary>
internal sealed class ChangeDetector<T>
    where T : KubernetesObject
{
    private readonly Dictionary<T, KubernetesObject> _copies = new(ReferenceEqualityComparer.Instance);
    private volatile string? _found;

    /// <summary>Checks an object that leaves the cache, and remembers the one that takes its place.</summary>
    public void Replace(T? before, T? after)
    {
        if (before is not null && _copies.Remove(before, out KubernetesObject? copy))
        {
            Compare(before, copy, "a reader of the cache");
        }

        if (after is not null)
        {
            _copies[after] = after.Clone();
        }
    }

    /// <summary>Calls a handler, and checks that it leaves the objects as they are.</summary>
    public void Call(IObjectHandler<T> handler, Delta<T> delta)
    {
        KubernetesObject? before = delta.Before?.Clone();
        KubernetesObject? after = delta.After?.Clone();
        delta.Notify(handler);
        Compare(delta.Before, before, handler.GetType().Name);
        Compare(delta.After, after, handler.GetType().Name);
    }

    /// <summary>
    /// Makes readers fail at their next call after a mutation, since the cache can no longer be trusted.
    /// </summary>
    /// <exception cref="InvariantException">Somebody changed a cached object.</exception>
    public void ThrowIfFound()
    {
        if (_found is { } error)
        {
            Invariant.Fail(error);
        }
    }

    private void Compare(T? value, KubernetesObject? copy, string who)
    {
        if (value is not null && !value.DeepEquals(copy))
        {
            _found ??= $"{who} changed {value.Kind.Name} {ObjectKey.Of(value)}, which others read, too: clone it first";
        }
    }
}
