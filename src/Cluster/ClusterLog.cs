using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>Log messages that only an embedded member has.</summary>
internal static partial class ClusterLog
{
    public const string Category = "Keelson.Cluster";

    [LoggerMessage(
        80, LogLevel.Critical, "the cluster has removed this member: it reads what it has, and can write nothing")]
    public static partial void Removed(this ILogger logger);

    [LoggerMessage(
        81,
        LogLevel.Warning,
        "the cluster has no members at {Addresses}, which the options name; AddMemberAsync admits them")]
    public static partial void UnknownMembers(this ILogger logger, string addresses);

    [LoggerMessage(82, LogLevel.Information, "the replica at {Address} has left the cluster, which is to have {Count}")]
    public static partial void ReplicaRemoved(this ILogger logger, Uri address, int count);

    [LoggerMessage(83, LogLevel.Warning, "the replica at {Address} is no longer wanted, but still a member: {Reason}")]
    public static partial void ReplicaNotRemoved(this ILogger logger, Uri address, string reason);

    [LoggerMessage(84, LogLevel.Critical, "this replica cannot continue, and stops the program: start it again")]
    public static partial void StopsProgram(this ILogger logger);

    [LoggerMessage(89, LogLevel.Error, "the program's handler of the store's failure has thrown an exception")]
    public static partial void FailureHandlerFailed(this ILogger logger, Exception exception);
}
