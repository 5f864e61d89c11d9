using Keelson.Client.Caches;

namespace Keelson.Operators.Running;

/// <summary>Queues the keys that a change concerns.</summary>
internal sealed class EnqueueHandler<T>(
    Action<ObjectKey> enqueue, Func<T, IEnumerable<ObjectKey>> map, Func<T, T, bool>? filter) : IObjectHandler<T>
    where T : KubernetesObject
{
    public void Added(T value) => Enqueue(map(value));

    public void Updated(T before, T after)
    {
        // No filter may hide an object's replacement, or keep its finalizers from running.
        if (before.Metadata.Uid != after.Metadata.Uid
            || before.Metadata.DeletionTimestamp != after.Metadata.DeletionTimestamp
            || filter?.Invoke(before, after) != false)
        {
            Enqueue(map(before).Union(map(after)));
        }
    }

    public void Deleted(T last) => Enqueue(map(last));

    private void Enqueue(IEnumerable<ObjectKey> keys)
    {
        foreach (ObjectKey key in keys)
        {
            enqueue(key);
        }
    }
}
