namespace Keelson.Simulation.Disk;

/// <summary>The directory: present names, durable names, and the changes between the two, in order.</summary>
internal sealed class SimulatedNames
{
    private readonly SortedDictionary<string, SimulatedInode> _live = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SimulatedInode> _durable = new(StringComparer.Ordinal);
    private readonly List<UnsyncedOperation> _unsynced = [];

    public IReadOnlyCollection<string> Live => _live.Keys;

    public IReadOnlyList<UnsyncedOperation> Unsynced => _unsynced;

    public IEnumerable<SimulatedInode> LiveInodes => _live.Values;

    /// <summary>All files that have a name now, or may have one after a power failure.</summary>
    public IReadOnlyList<SimulatedInode> Reachable =>
        [.. _live.Values.Concat(_durable.Values).Concat(_unsynced.Select(each => each.Inode!)).Distinct()];

    public SimulatedInode? Find(string name) => _live.GetValueOrDefault(name);

    public SimulatedNames Clone()
    {
        Dictionary<SimulatedInode, SimulatedInode> clones = Reachable.ToDictionary(each => each, each => each.Clone());
        var names = new SimulatedNames();
        foreach ((string name, SimulatedInode inode) in _live)
        {
            names._live.Add(name, clones[inode]);
        }

        foreach ((string name, SimulatedInode inode) in _durable)
        {
            names._durable.Add(name, clones[inode]);
        }

        names._unsynced.AddRange(_unsynced.Select(operation => operation.CloneFor(clones[operation.Inode!])));
        return names;
    }

    public void Apply(UnsyncedOperation operation)
    {
        ApplyTo(_live, operation);
        _unsynced.Add(operation);
    }

    /// <summary>
    /// A durable change is applied only after all older ones, which could otherwise undo it after a power failure.
    /// </summary>
    public void Sync()
    {
        foreach (UnsyncedOperation operation in _unsynced)
        {
            operation.Settled |= !operation.Doomed;
        }

        int count = 0;
        while (count < _unsynced.Count && _unsynced[count].Settled)
        {
            ApplyTo(_durable, _unsynced[count]);
            count++;
        }

        _unsynced.RemoveRange(0, count);
    }

    public void FailSync()
    {
        foreach (UnsyncedOperation operation in _unsynced)
        {
            operation.Doomed |= !operation.Settled;
        }
    }

    public void Crash(IReadOnlyDictionary<long, Survival> survivals)
    {
        foreach (UnsyncedOperation operation in _unsynced.Where(
            each => each.Settled || survivals[each.Number] != Survival.Lost))
        {
            ApplyTo(_durable, operation);
        }

        _unsynced.Clear();
        _live.Clear();
        foreach ((string name, SimulatedInode inode) in _durable)
        {
            _live.Add(name, inode);
        }
    }

    private static void ApplyTo(SortedDictionary<string, SimulatedInode> names, UnsyncedOperation operation)
    {
        switch (operation.Kind)
        {
            case UnsyncedKind.Create:
                names[operation.File] = operation.Inode!;
                break;
            case UnsyncedKind.Rename:
                // Searched by file, because an earlier rename of the file may have been lost.
                foreach (string name in names.Keys.Where(each => names[each] == operation.Inode).ToList())
                {
                    names.Remove(name);
                }

                names[operation.Target] = operation.Inode!;
                break;
            default:
                if (names.GetValueOrDefault(operation.File) == operation.Inode)
                {
                    names.Remove(operation.File);
                }

                break;
        }
    }
}
