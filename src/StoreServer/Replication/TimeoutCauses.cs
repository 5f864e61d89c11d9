using Keelson.Base.Identity;

namespace Keelson.StoreServer.Replication;

/// <summary>Why a proposal may have timed out, as etcd finds it (3.5, v3_server.go: parseProposeCtxErr).</summary>
internal static class TimeoutCauses
{
    /// <param name="status">The cluster's status when the wait ended.</param>
    /// <param name="leaderMilliseconds">For how long the leader has been the same, or none was known.</param>
    public static TimeoutCause Of(ReplicaStatus status, long leaderMilliseconds, ReplicaOptions options)
    {
        long waited = options.RequestTimeoutMilliseconds;
        if (status.Leader.Value == 0)
        {
            return leaderMilliseconds >= waited ? TimeoutCause.NoLeader : TimeoutCause.Unknown;
        }

        // The previous leader was lost at most two election timeouts before this one was elected.
        if (leaderMilliseconds < waited && waited < leaderMilliseconds + (2 * options.ElectionMilliseconds))
        {
            return TimeoutCause.LeaderFailure;
        }

        bool connected = status.Leader == options.Self
            ? status.Configuration.Decide(member => member == options.Self || IsConnected(member)) == true
            : IsConnected(status.Leader);
        return connected ? TimeoutCause.Unknown : TimeoutCause.ConnectionLost;

        bool IsConnected(MemberId member) => options.ConnectedTo(member)?.TotalMilliseconds >= waited;
    }
}
