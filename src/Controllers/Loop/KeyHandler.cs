using Keelson.Client.Caches;
using Keelson.Client.Queues;

namespace Keelson.Controllers.Loop;

/// <summary>Puts the keys that a change concerns into a queue.</summary>
internal sealed class KeyHandler<T>(Func<T, IEnumerable<ObjectKey>> keysOf, Workqueue<ObjectKey> queue)
    : IObjectHandler<T>
    where T : KubernetesObject
{
    /// <summary>How long a key waits for further changes; null for not at all.</summary>
    public Func<TimeSpan>? BatchPeriod { get; init; }

    public void Added(T value) => Add(value);

    public void Updated(T before, T after)
    {
        Add(before);
        Add(after);
    }

    public void Deleted(T last) => Add(last);

    private void Add(T value)
    {
        foreach (ObjectKey key in keysOf(value))
        {
            queue.AddAfter(key, BatchPeriod?.Invoke() ?? TimeSpan.Zero);
        }
    }
}
