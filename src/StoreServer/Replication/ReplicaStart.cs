using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>Reads the state with which consensus restarts from a member's directory.</summary>
internal sealed class ReplicaStart
{
    private readonly StoreParts _parts;
    private readonly EntryLocations _locations;

    public ReplicaStart(ReplicaOptions options, StoreParts parts, EntryLocations locations)
    {
        _parts = parts;
        _locations = locations;
        StoreState state = parts.State;
        var setting = ConfigurationSetting.Read(parts, options.Bootstrap);
        EntryId start = BaseOf(parts, setting, options.Self);
        locations.Clear(start.Index.Next);
        Raft = new RaftStart(
            FindHardState(parts), start, setting.Configuration, state.AppliedIndex, ReadTail(start.Index));
    }

    public RaftStart Raft { get; }

    /// <summary>Cluster time of the last batch of the log, once that was read; 0 without one.</summary>
    public long LastTimeMilliseconds { get; private set; }

    /// <summary>
    /// A directory that was a store without a cluster has entries but no vote, and a restored one has a state but no
    /// entries. Both start in the term that they contain, without a vote.
    /// </summary>
    private static Raft.Log.HardState FindHardState(StoreParts parts)
    {
        Store.Log.HardStateRecord known = parts.Recovered.HardState;
        Term seen = new[] { parts.Recovered.LastTerm, parts.State.AppliedTerm }.Max();
        return seen > known.Term
            ? new Raft.Log.HardState(seen, default)
            : new Raft.Log.HardState(known.Term, known.Vote);
    }

    /// <summary>
    /// The log starts at the older root's state, unless the configuration has changed since, so that slightly lagging
    /// members need no snapshot. A single member reads nothing twice: its log starts after the replayed entries.
    /// </summary>
    private static EntryId BaseOf(StoreParts parts, ConfigurationSetting setting, MemberId self)
    {
        StoreState state = parts.State;
        if (parts.Roots.Count == 2 && setting.Configuration.HasOthers(self))
        {
            RootRecord older = parts.Roots[1];
            if (setting.Since <= older.State.AppliedIndex)
            {
                return new EntryId(older.State.AppliedIndex, older.State.AppliedTerm);
            }
        }

        return new EntryId(state.AppliedIndex, state.AppliedTerm);
    }

    private IEnumerable<Entry> ReadTail(LogIndex after)
    {
        using LogReplay replay = _parts.Recovered.Replay(after);
        while (TryReadNext(replay, out Entry entry))
        {
            yield return entry;
        }
    }

    private bool TryReadNext(LogReplay replay, out Entry entry)
    {
        entry = default;
        if (!replay.TryReadNext(out LogEntryView view))
        {
            return false;
        }

        entry = LogEntries.ToEntry(new EntryId(view.Index, view.Term), view.IsConfiguration, view.Payload);
        _locations.Add(view.Index, view.Location);
        if (!view.IsConfiguration && !view.Payload.IsEmpty)
        {
            LastTimeMilliseconds = new BatchReader(view.Payload).ClusterTimeMilliseconds;
        }

        return true;
    }
}
