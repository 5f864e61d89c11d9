namespace Keelson.Raft.Membership;

/// <summary>A change to one member of the cluster.</summary>
internal readonly record struct MemberChange(ChangeKind Kind, MemberId Member);
