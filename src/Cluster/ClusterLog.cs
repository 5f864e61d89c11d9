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
}
