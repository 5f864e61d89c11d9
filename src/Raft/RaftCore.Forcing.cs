using Keelson.Raft.Log;
using Keelson.Raft.Membership;

namespace Keelson.Raft;

/// <summary>Disaster recovery after a majority was lost permanently.</summary>
internal sealed partial class RaftCore
{
    /// <summary>
    /// Makes this member the only one of its cluster, with its log as it is, uncommitted entries included. Call it
    /// before anything else, and only if no other member will ever run again: two members that are forced like this
    /// form two clusters.
    /// </summary>
    /// <remarks>
    /// The entry is written in a new term in which this member voted for itself, so no other log can contain it.
    /// </remarks>
    public void DecideAlone()
    {
        Invariant.Require(Role == RaftRole.Follower && Leader.Value == 0 && _snapshot is null);
        EnterTerm(_term.Next);
        _vote = Self;
        AppendToLog(new Entry(
            _log.Last.Next, _term, EntryKind.Configuration, ConfigurationCodec.Encode(Configuration.Of(Self), [])));
    }
}
