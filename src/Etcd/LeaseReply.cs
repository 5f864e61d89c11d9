using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <param name="Header">The header of the response.</param>
/// <param name="Lease">The ID of the lease; chosen by the server if the request contained none.</param>
/// <param name="TtlSeconds">
/// The remaining time to live. If the lease does not exist, it is 0 for a keep-alive and −1 for a time-to-live
/// request.
/// </param>
internal sealed record LeaseReply(AnswerHeader Header, LeaseId Lease, long TtlSeconds)
{
    /// <summary>The granted time to live; only set for a time-to-live request.</summary>
    public long GrantedTtlSeconds { get; init; }

    /// <summary>The attached keys; only set for a time-to-live request that asks for them.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Keys { get; init; } = [];
}
