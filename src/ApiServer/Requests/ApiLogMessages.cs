using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Requests;

/// <summary>All log messages of the API server; templates contain no values.</summary>
internal static partial class ApiLogMessages
{
    [LoggerMessage(1001, LogLevel.Information, "serving the Kubernetes API")]
    public static partial void ServingApi(this ILogger logger, string address);

    [LoggerMessage(1002, LogLevel.Error, "internal error while handling a request")]
    public static partial void RequestFailed(this ILogger logger, Exception exception, string method, string path);

    [LoggerMessage(1003, LogLevel.Warning, "the watch cache lost its watch on the store; restarting it")]
    public static partial void WatchCacheInterrupted(this ILogger logger, string reason);

    [LoggerMessage(1004, LogLevel.Warning, "old revisions could not be compacted; retrying later")]
    public static partial void CompactionFailed(this ILogger logger, string reason);

    [LoggerMessage(1031, LogLevel.Warning, "the stored ServiceCIDR differs from the configured range, and is used")]
    public static partial void ServiceRangeDiffers(this ILogger logger, string stored, string configured);

    [LoggerMessage(1032, LogLevel.Warning, "a stored service cannot get its addresses or node ports")]
    public static partial void ServiceIncomplete(this ILogger logger, string service, string reason);

    [LoggerMessage(1033, LogLevel.Warning, "a stored service has the same address as another; both keep it")]
    public static partial void AddressNamedTwice(this ILogger logger, string address, string service);

    [LoggerMessage(1034, LogLevel.Warning, "failed to update the kubernetes service; retrying")]
    public static partial void KubernetesServiceNotKept(this ILogger logger, string reason);

    [LoggerMessage(1041, LogLevel.Error, "a stored object cannot be read, and has no effect")]
    public static partial void ObjectUnreadable(this ILogger logger, Exception exception, string key);

    [LoggerMessage(1045, LogLevel.Error, "a stored object cannot be decoded and is left out of lists; delete it")]
    public static partial void ObjectLeftOut(this ILogger logger, string key, string reason);

    [LoggerMessage(1042, LogLevel.Warning, "an aggregated API is not available")]
    public static partial void ApiUnavailable(this ILogger logger, string name, string reason);

    [LoggerMessage(1043, LogLevel.Warning, "failed to get resource metrics from a node")]
    public static partial void NodeNotMeasured(this ILogger logger, string node, string reason);

    [LoggerMessage(1071, LogLevel.Error, "internal error while syncing custom resource definitions")]
    public static partial void DefinitionsFailed(this ILogger logger, Exception exception);

    [LoggerMessage(1072, LogLevel.Warning, "the status of a custom resource definition was not written; retrying")]
    public static partial void DefinitionNotWritten(this ILogger logger, string name, string reason);

    [LoggerMessage(1061, LogLevel.Warning, "an admission webhook failed or recovered")]
    public static partial void WebhookInTrouble(this ILogger logger, string name, string reason, string detail);

    [LoggerMessage(1011, LogLevel.Error, "a role or binding cannot be read, and allows nothing")]
    public static partial void GrantUnreadable(this ILogger logger, Exception exception, string key);

    [LoggerMessage(1044, LogLevel.Error, "a resource quota or limit range cannot be read, and limits nothing")]
    public static partial void LimitUnreadable(this ILogger logger, Exception exception, string key);

    [LoggerMessage(1171, LogLevel.Error, "a flow schema or priority level cannot be read, and is ignored")]
    public static partial void FlowUnreadable(this ILogger logger, Exception exception, string key);

    [LoggerMessage(1172, LogLevel.Warning, "a flow schema or priority level was not written; retrying")]
    public static partial void FlowNotWritten(this ILogger logger, string name, string reason);

    [LoggerMessage(1012, LogLevel.Warning, "system roles are missing; retrying")]
    public static partial void BootstrapIncomplete(this ILogger logger, int count, string reason);

    [LoggerMessage(1013, LogLevel.Information, "reloaded an authentication or authorization file")]
    public static partial void AccessFileTaken(this ILogger logger, string path);

    [LoggerMessage(
        1014, LogLevel.Error, "failed to reload an authentication or authorization file; keeping the old one")]
    public static partial void AccessFileRefused(this ILogger logger, string path, string reason);

    [LoggerMessage(1015, LogLevel.Warning, "failed to fetch the keys of a token issuer; retrying")]
    public static partial void IssuerUnreachable(this ILogger logger, string issuer, string reason);

    [LoggerMessage(1016, LogLevel.Error, "a webhook does not respond to reviews")]
    public static partial void ReviewFailed(this ILogger logger, string url, string kind, string reason);

    [LoggerMessage(1131, LogLevel.Error, "an object was not decrypted or encrypted; see --encryption-provider-config")]
    public static partial void ValueNotTransformed(this ILogger logger, string key, string reason);

    [LoggerMessage(1132, LogLevel.Information, "reloaded the encryption configuration")]
    public static partial void EncryptionReloaded(this ILogger logger, string hash);

    [LoggerMessage(1133, LogLevel.Error, "failed to reload the encryption configuration; keeping the old one")]
    public static partial void EncryptionNotReloaded(this ILogger logger, string reason);

    [LoggerMessage(1134, LogLevel.Warning, "a KMS plugin failed or recovered")]
    public static partial void KmsPluginChanged(this ILogger logger, string name, string reason);

    [LoggerMessage(1081, LogLevel.Error, "certificates could not be renewed; retrying")]
    public static partial void CertificatesNotRenewed(this ILogger logger, string reason);

    [LoggerMessage(1091, LogLevel.Warning, "the audit policy has an unknown field, which is ignored")]
    public static partial void AuditFieldUnknown(this ILogger logger, string field);

    [LoggerMessage(1090, LogLevel.Error, "audit events are lost; apiserver_audit_error_total counts them")]
    public static partial void AuditEventsLost(this ILogger logger, string output, string reason);

    [LoggerMessage(
        1140, LogLevel.Critical, "stopping, as the cluster is newer than this program: install the masters' release")]
    public static partial void VersionTooNew(this ILogger logger, string version, string newest);

    [LoggerMessage(1141, LogLevel.Information, "the cluster's version of Kubernetes was raised")]
    public static partial void VersionRaised(this ILogger logger, string version);

    [LoggerMessage(
        1142, LogLevel.Warning, "--emulated-version is refused while masters are too old: upgrade or remove them")]
    public static partial void VersionNotRaised(this ILogger logger, string version, string masters);

    [LoggerMessage(1143, LogLevel.Warning, "--emulated-version is ignored: a cluster's version cannot be lowered")]
    public static partial void VersionNotLowered(this ILogger logger, string version, string served);

    [LoggerMessage(1144, LogLevel.Warning, "--drop-unsupported-fields: stored objects lose fields at their next write")]
    public static partial void FieldsGivenUp(this ILogger logger, int count, string objects);

    [LoggerMessage(1145, LogLevel.Warning, "objects were not checked for unsupported fields; their writes will be")]
    public static partial void TakeoverNotChecked(this ILogger logger, string resource, string reason);

    [LoggerMessage(1146, LogLevel.Information, "the cluster's validation was changed")]
    public static partial void ValidationChanged(this ILogger logger, string mode);

    [LoggerMessage(1147, LogLevel.Warning, "a cluster that began with strict validation ignores --validation")]
    public static partial void ValidationNotRelaxed(this ILogger logger, string mode);

    [LoggerMessage(1148, LogLevel.Warning, "--validation could not be stored, and has no effect yet; retrying")]
    public static partial void ValidationNotStored(this ILogger logger, string reason);

    [LoggerMessage(1151, LogLevel.Warning, "old changes could not be deleted from the history; retrying")]
    public static partial void HistoryNotTrimmed(this ILogger logger, string reason);
}
