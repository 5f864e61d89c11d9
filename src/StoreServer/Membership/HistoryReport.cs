using Keelson.Base.Identity;

namespace Keelson.StoreServer.Membership;

/// <summary>What a member's revision history hashes to at a revision that all members were asked for.</summary>
/// <param name="Hash">etcd's HashKV; null if the history is damaged on disk.</param>
/// <param name="CompactRevision">Only hashes over the same compaction can be compared.</param>
internal readonly record struct HistoryReport(MemberId Member, uint? Hash, Revision CompactRevision);
