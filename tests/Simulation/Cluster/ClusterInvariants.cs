using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Simulation.Checking;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Invariants that are checked after every event: at most one leader per term, which has all applied entries; all
/// members apply the same log; equal states at equal indexes.
/// </summary>
internal sealed class ClusterInvariants(VoterTracker voters)
{
    private readonly Dictionary<long, MemberId> _leaders = [];
    private readonly Dictionary<long, long> _revisions = [];
    private readonly Dictionary<long, ulong> _chainHashes = [];
    private readonly Dictionary<(MemberId Member, int Boot), (RevisionFloor Floor, long Applied)> _seen = [];

    private readonly AppliedLog _log = new();

    /// <summary>The log that all members apply.</summary>
    public IReadOnlyList<LoggedBatch> Log => _log.Entries;

    /// <summary>Number of terms with a leader.</summary>
    public int Leaders => _leaders.Count;

    /// <summary>Checks a running member.</summary>
    public void Observe(ClusterNode node)
    {
        if (node.Replica is not { } replica)
        {
            return;
        }

        ReplicaStatus status = replica.Status;
        StoreState state = node.Engine!.State;
        // Most events do not change a member.
        if (ReferenceEquals(node.Seen.Status, status) && ReferenceEquals(node.Seen.State, state))
        {
            return;
        }

        node.Seen = (status, state);
        if (status.Role == RaftRole.Leader)
        {
            // A candidate that waits for its own vote to become durable may win a term that is already over. It need
            // not have entries of later terms (Raft, figure 3: Leader Completeness only covers higher terms).
            bool isNewest = _leaders.Keys.All(term => term < status.Term.Value);
            if (_leaders.TryAdd(status.Term.Value, node.Id) && isNewest && _log.Last is { } last)
            {
                var entry = new EntryId(new LogIndex(last.Index), new Term(last.Term));
                Require(node.Holds(entry), $"{node.Id} leads without the applied entry {entry}");
            }

            Require(_leaders[status.Term.Value] == node.Id, $"term {status.Term} has a second leader, {node.Id}");
        }

        voters.Observe(node.Id, status, state.AppliedIndex);
        ObserveState(node, state);
        RequireSame(_chainHashes, node, state.Whole.AppliedIndex, state.ChainHash);
    }

    private void ObserveState(ClusterNode node, StoreState state)
    {
        (MemberId, int) process = (node.Id, node.Boots);
        (RevisionFloor floor, long applied) = _seen.GetValueOrDefault(process, (new RevisionFloor(), -1));
        if (state.AppliedIndex.Value == applied)
        {
            return;
        }

        Require(state.AppliedIndex.Value > applied, $"{node.Id} has applied {state.AppliedIndex} after {applied}");
        string? fallen = floor.Observe(state.Revision.Value, state.CompactRevision);
        Require(fallen is null, $"{node.Id}: {fallen}");
        _seen[process] = (floor, state.AppliedIndex.Value);
        _log.Observe(node, state.AppliedIndex.Value);
        RequireSame(_revisions, node, state.AppliedIndex, state.Revision.Value);
    }

    private static void RequireSame<T>(Dictionary<long, T> seen, ClusterNode node, LogIndex index, T value)
        where T : notnull
    {
        seen.TryAdd(index.Value, value);
        Require(seen[index.Value].Equals(value), $"{node.Id} has another state at entry {index}");
    }

    private static void Require(bool holds, string error)
    {
        if (!holds)
        {
            throw new InvalidOperationException(error);
        }
    }
}
