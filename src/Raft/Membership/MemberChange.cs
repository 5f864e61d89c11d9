using System.ComponentModel;

namespace Keelson.Raft.Membership;

/// <summary>A change to one member of the cluster.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MemberChange(ChangeKind Kind, MemberId Member);
