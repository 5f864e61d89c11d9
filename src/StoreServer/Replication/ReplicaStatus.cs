using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Membership;

namespace Keelson.StoreServer.Replication;

/// <summary>A member's last known status in its cluster.</summary>
/// <param name="Term">The current term.</param>
/// <param name="Leader">The leader; 0 while it is unknown.</param>
internal sealed record ReplicaStatus(RaftRole Role, Term Term, MemberId Leader, Configuration Configuration)
{
    /// <summary>Whether this member leads a cluster without any other member, learners included.</summary>
    public required bool IsAlone { get; init; }

    /// <summary>The index of the entry that set the configuration, which applies to all later entries.</summary>
    public LogIndex Since { get; init; }

    /// <summary>The index of a leader's first entry in its term.</summary>
    public LogIndex TermStart { get; init; }
}
