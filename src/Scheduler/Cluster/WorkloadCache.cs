namespace Keelson.Scheduler.Cluster;

/// <summary>What was computed for the last few workloads. Their pods mostly come one after the other.</summary>
internal sealed class WorkloadCache<T>
    where T : class
{
    private const int CountMax = 32;

    private readonly List<T> _newestFirst = [];

    public T? Find(Predicate<T> matches) =>
        _newestFirst.Find(matches) is { } found && _newestFirst.Remove(found) ? Add(found) : null;

    public T Add(T item)
    {
        if (_newestFirst.Count == CountMax)
        {
            _newestFirst.RemoveAt(CountMax - 1);
        }

        _newestFirst.Insert(0, item);
        return item;
    }
}
