using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>All leases that exist, in no particular order.</summary>
internal sealed record LeaseListReply(AnswerHeader Header, IReadOnlyList<LeaseId> Leases);
