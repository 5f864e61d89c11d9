namespace Keelson.Scheduler.Cluster;

/// <summary>A set of slots that can be read from any position.</summary>
internal sealed class SlotSet
{
    private readonly List<int> _slots = [];
    private readonly Dictionary<int, int> _positions = [];

    public IReadOnlyList<int> Slots => _slots;

    public bool Contains(int slot) => _positions.ContainsKey(slot);

    public void Set(int slot, bool isMember)
    {
        if (isMember && _positions.TryAdd(slot, _slots.Count))
        {
            _slots.Add(slot);
        }
        else if (!isMember && _positions.TryGetValue(slot, out int position))
        {
            int last = _slots[^1];
            (_slots[position], _positions[last]) = (last, position);
            _slots.RemoveAt(_slots.Count - 1);
            _positions.Remove(slot);
        }
    }
}
