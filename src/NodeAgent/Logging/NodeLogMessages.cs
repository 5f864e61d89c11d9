using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Logging;

/// <summary>All log messages of the node agent; templates contain no values.</summary>
internal static partial class NodeLogMessages
{
    [LoggerMessage(4001, LogLevel.Warning, "failed to sync a pod; retrying")]
    public static partial void PodSyncFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4002, LogLevel.Error, "internal error in a worker")]
    public static partial void WorkerFailed(this ILogger logger, Exception exception, string pod);

    [LoggerMessage(4003, LogLevel.Warning, "failed to update the node's status; retrying")]
    public static partial void NodeReportFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4006, LogLevel.Error, "a manifest of a static pod cannot be read, and its pod does not run")]
    public static partial void ManifestUnreadable(this ILogger logger, string path, string reason);

    [LoggerMessage(4005, LogLevel.Warning, "logs of containers could not be rotated; retrying")]
    public static partial void RotationFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4007, LogLevel.Warning, "unused images could not be removed; retrying")]
    public static partial void ImageCleanupFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4008, LogLevel.Warning, "failed to check for memory and disk pressure; retrying")]
    public static partial void EvictionFailed(this ILogger logger, string node, string reason);

    [LoggerMessage(4004, LogLevel.Warning, "the container runtime's events were interrupted; retrying")]
    public static partial void RuntimeEventsInterrupted(this ILogger logger, string node, string reason);

    [LoggerMessage(4009, LogLevel.Warning, "failed to set a pod's cgroup limits")]
    public static partial void PodLimitsFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4010, LogLevel.Warning, "failed to link a container's log; log collectors will miss it")]
    public static partial void LogLinkFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4011, LogLevel.Warning, "without root, secrets and tokens of pods are kept on the disk")]
    public static partial void SecretsOnDisk(this ILogger logger, string path);

    [LoggerMessage(4012, LogLevel.Warning, "logs of a container could not be removed, and stay on the disk")]
    public static partial void LogsNotRemoved(this ILogger logger, string pod, string reason);

    [LoggerMessage(4013, LogLevel.Error, "a credential provider failed; pulling the image without its logins")]
    public static partial void CredentialProviderFailed(this ILogger logger, string path, string image, string reason);

    [LoggerMessage(4014, LogLevel.Warning, "pods cannot be kept out of the reserved resources; retrying")]
    public static partial void ReservationsNotEnforced(this ILogger logger, string node, string reason);

    [LoggerMessage(4023, LogLevel.Warning, "node shutdown is waiting for a pod, at most for its grace period")]
    public static partial void PodAwaited(this ILogger logger, string pod);

    [LoggerMessage(4024, LogLevel.Warning, "a pod or its volumes did not stop gracefully, and are removed by force")]
    public static partial void PodEndedByForce(this ILogger logger, string pod, string reason);

    [LoggerMessage(4030, LogLevel.Warning, "the directory of a deleted volume could not be removed; retrying")]
    public static partial void DirectoryNotRemoved(this ILogger logger, string volume, string reason);

    [LoggerMessage(4031, LogLevel.Warning, "the node could not report its directory volumes; retrying")]
    public static partial void DirectoriesNotReported(this ILogger logger, string reason);

    [LoggerMessage(4076, LogLevel.Warning, "the directory of a deleted volume cannot be kept, and is removed now")]
    public static partial void DirectoryNotKept(this ILogger logger, string volume, string reason);

    [LoggerMessage(4077, LogLevel.Information, "removed the directory that was kept of a deleted volume")]
    public static partial void ReleasedDeleted(this ILogger logger, string volume, string reason);

    [LoggerMessage(4078, LogLevel.Warning, "a deleted volume's directory could not be returned or removed; retrying")]
    public static partial void ReleasedNotTended(this ILogger logger, string node, string reason);

    [LoggerMessage(4020, LogLevel.Warning, "failed to register or unregister a plugin; retrying")]
    public static partial void PluginFailed(this ILogger logger, string socket, string reason);

    [LoggerMessage(4028, LogLevel.Warning, "a device plugin does not respond, and its devices are unhealthy; retrying")]
    public static partial void DevicePluginLost(this ILogger logger, string socket, string reason);

    [LoggerMessage(4021, LogLevel.Information, "a CSI driver is registered")]
    public static partial void DriverRegistered(this ILogger logger, string driver, string socket);

    [LoggerMessage(4025, LogLevel.Information, "a plugin for devices is registered")]
    public static partial void DevicesRegistered(this ILogger logger, string name);

    [LoggerMessage(4026, LogLevel.Warning, "failed to delete the ResourceSlices of a driver that has gone; retrying")]
    public static partial void SlicesNotDeleted(this ILogger logger, string reason);

    [LoggerMessage(4027, LogLevel.Error, "failed to read which devices a pod holds")]
    public static partial void DeviceRecordDamaged(this ILogger logger, string file, string reason);

    [LoggerMessage(4022, LogLevel.Warning, "a CSI volume could not be unstaged, and stays attached; retrying")]
    public static partial void UnstageFailed(this ILogger logger, string volume, string reason);

    [LoggerMessage(4040, LogLevel.Warning, "the request for the node's certificate waits to be approved and signed")]
    public static partial void CertificateAwaited(this ILogger logger, string command);

    [LoggerMessage(4090, LogLevel.Warning, "a node of this name runs; waiting up to a minute to see whether it stops")]
    public static partial void NameAwaited(this ILogger logger, string user);

    [LoggerMessage(
        4091, LogLevel.Warning, "the node was deleted, so its pods stop; it registers again when it is restarted")]
    public static partial void NodeDeleted(this ILogger logger, string node);

    [LoggerMessage(
        4092, LogLevel.Information, "the node was last seen on another machine; waiting to see whether it still runs")]
    public static partial void OtherMachineAwaited(this ILogger logger, string node);

    [LoggerMessage(4041, LogLevel.Error, "the node's certificate could not be renewed; retrying")]
    public static partial void CertificateNotRenewed(this ILogger logger, string reason);

    [LoggerMessage(4049, LogLevel.Warning, "the node has not taken the cluster's new CAs; retrying")]
    public static partial void AuthoritiesNotTaken(this ILogger logger, string reason);

    [LoggerMessage(4042, LogLevel.Information, "the node has a new certificate")]
    public static partial void CertificateRenewed(this ILogger logger, string node);

    [LoggerMessage(4110, LogLevel.Warning, "this node is offline, because no master responds to it")]
    public static partial void NodeOffline(this ILogger logger, string reason);

    [LoggerMessage(4111, LogLevel.Information, "this node is online again")]
    public static partial void NodeOnline(this ILogger logger, string offlineSince);

    [LoggerMessage(4112, LogLevel.Warning, "the objects for a start without a master were not stored; retrying")]
    public static partial void ObjectsNotStored(this ILogger logger, string reason);

    [LoggerMessage(4113, LogLevel.Warning, "the stored objects are ignored, so the node's pods wait for a master")]
    public static partial void StoredObjectsIgnored(this ILogger logger, string path, string reason);

    [LoggerMessage(4500, LogLevel.Information, "the tunnel to a master has closed")]
    public static partial void TunnelEnded(this ILogger logger, string master, string reason);

    [LoggerMessage(4501, LogLevel.Information, "the node has no tunnel, so masters have to reach it at its address")]
    public static partial void TunnelMissing(this ILogger logger, string reason);

    [LoggerMessage(4074, LogLevel.Warning, "the container runtime fails to start pods; retrying")]
    public static partial void SandboxFailed(this ILogger logger, string pod, string reason);

    [LoggerMessage(4075, LogLevel.Warning, "deleted a damaged network record that kept a pod's sandbox from stopping")]
    public static partial void NetworkRecordDeleted(this ILogger logger, string path);
}
