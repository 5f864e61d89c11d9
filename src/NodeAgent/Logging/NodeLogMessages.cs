using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Logging;

/// <summary>All log messages of the node agent; templates contain no values.</summary>
internal static partial class NodeLogMessages
{
    [LoggerMessage(4001, LogLevel.Warning, "a pod could not be brought to its desired state; trying again")]
    public static partial void PodSyncFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4002, LogLevel.Error, "a worker failed by a fault of this program")]
    public static partial void WorkerFailed(this ILogger logger, Exception exception, string pod);

    [LoggerMessage(4003, LogLevel.Warning, "the node could not be reported to the API server; trying again")]
    public static partial void NodeReportFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4006, LogLevel.Error, "a manifest of a static pod cannot be read, and its pod does not run")]
    public static partial void ManifestUnreadable(this ILogger logger, string path, string reason);

    [LoggerMessage(4005, LogLevel.Warning, "logs of containers could not be rotated; trying again")]
    public static partial void RotationFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4007, LogLevel.Warning, "unused images could not be removed; trying again")]
    public static partial void ImageCleanupFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4008, LogLevel.Warning, "it is not known whether the node has enough memory and disk; trying again")]
    public static partial void EvictionFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4004, LogLevel.Warning, "the container runtime's events were interrupted; trying again")]
    public static partial void RuntimeEventsInterrupted(this ILogger logger, string node, string reason);

    [LoggerMessage(4009, LogLevel.Warning, "the control group of a pod could not be given its limits")]
    public static partial void PodLimitsFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4010, LogLevel.Warning, "no link to a container's log could be made: collectors miss it")]
    public static partial void LogLinkFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4011, LogLevel.Warning, "without root, secrets and tokens of pods are kept on the disk")]
    public static partial void SecretsOnDisk(this ILogger logger, string path);

    [LoggerMessage(4012, LogLevel.Warning, "logs of a container could not be removed, and stay on the disk")]
    public static partial void LogsNotRemoved(this ILogger logger, string pod, string reason);

    [LoggerMessage(4023, LogLevel.Warning, "the node's stop waits for a pod, at most for its grace period")]
    public static partial void PodAwaited(this ILogger logger, string pod);

    [LoggerMessage(4024, LogLevel.Warning, "a pod or its volumes did not end in order, and are removed by force")]
    public static partial void PodEndedByForce(this ILogger logger, string pod, string reason);

    [LoggerMessage(4030, LogLevel.Warning, "the directory of a deleted volume could not be removed; trying again")]
    public static partial void DirectoryNotRemoved(this ILogger logger, string volume, string reason);

    [LoggerMessage(4020, LogLevel.Warning, "a plugin could not be registered, or not be removed; trying again")]
    public static partial void PluginFailed(this ILogger logger, string socket, string reason);

    [LoggerMessage(4021, LogLevel.Information, "a CSI driver is registered")]
    public static partial void DriverRegistered(this ILogger logger, string driver, string socket);

    [LoggerMessage(4022, LogLevel.Warning, "a CSI volume could not be unstaged, and stays attached; trying again")]
    public static partial void UnstageFailed(this ILogger logger, string volume, string reason);

    [LoggerMessage(4040, LogLevel.Warning, "the request for the node's certificate waits to be approved and signed")]
    public static partial void CertificateAwaited(this ILogger logger, string command);

    [LoggerMessage(4041, LogLevel.Error, "the node's certificate could not be renewed; trying again")]
    public static partial void CertificateNotRenewed(this ILogger logger, string reason);

    [LoggerMessage(4042, LogLevel.Information, "the node has a new certificate")]
    public static partial void CertificateRenewed(this ILogger logger, string node);
}
