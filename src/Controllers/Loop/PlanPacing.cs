using System.Collections.Concurrent;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>
/// Pauses a key after a large plan, in proportion to its <see cref="Plan.Size"/>. A DaemonSet or a Service with ten
/// times the pods is planned a tenth as often, so a stream of changes costs the same. A single change is not delayed.
/// </summary>
internal sealed class PlanPacing(TimeProvider time)
{
    private const int SizeMin = 100;

    /// <summary>A write costs about as much as reading this many objects: a plan with many was worth making.</summary>
    private const int ObjectsPerWrite = 20;

    private static readonly TimeSpan PausePerObject = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    /// <summary>The plan for a deleted object is small, which frees its entry.</summary>
    private readonly ConcurrentDictionary<ObjectKey, (long At, TimeSpan Length)> _pauses = new();

    /// <summary>Null if the key may be planned now.</summary>
    public TimeSpan? DelayOf(ObjectKey key) =>
        _pauses.TryGetValue(key, out var pause) && pause.Length - time.GetElapsedTime(pause.At) is { Ticks: > 0 } left
            ? left
            : null;

    public void Record(ObjectKey key, Plan plan)
    {
        int size = plan.Size - (ObjectsPerWrite * plan.Writes.Count);
        if (size < SizeMin)
        {
            _pauses.TryRemove(key, out _);
            return;
        }

        TimeSpan length = size * PausePerObject;
        _pauses[key] = (time.GetTimestamp(), length < PauseMax ? length : PauseMax);
    }
}
