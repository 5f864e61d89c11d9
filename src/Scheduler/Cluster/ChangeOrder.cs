namespace Keelson.Scheduler.Cluster;

/// <summary>Slots in the order of their last change, so that a cache reads only those that it has missed.</summary>
internal sealed class ChangeOrder
{
    private readonly LinkedList<(int Slot, long Version)> _newestFirst = [];
    private readonly Dictionary<int, LinkedListNode<(int Slot, long Version)>> _entries = [];

    /// <summary>Rises with every change.</summary>
    public long Version { get; private set; }

    public void Mark(int slot)
    {
        if (_entries.TryGetValue(slot, out var entry))
        {
            _newestFirst.Remove(entry);
        }
        else
        {
            _entries[slot] = entry = new(default);
        }

        entry.Value = (slot, ++Version);
        _newestFirst.AddFirst(entry);
    }

    /// <summary>Each slot that has changed after a version, once. After 0, all have.</summary>
    public IEnumerable<int> After(long version)
    {
        for (var entry = _newestFirst.First; entry?.Value.Version > version; entry = entry.Next)
        {
            yield return entry.Value.Slot;
        }
    }
}
