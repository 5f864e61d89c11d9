using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>Decides which writes are recorded, and whose they are.</summary>
internal static class ChangeRules
{
    private const string SystemAccounts = "system:serviceaccount:kube-system:";

    public static ChangeSource SourceOf(WriteRequest request) =>
        request.User.Name is "system:kube-scheduler" or "system:kube-controller-manager"
        || request.User.Name == UserInfo.Server.Name
        || request.User.Name.StartsWith("system:node:", StringComparison.Ordinal)
        || request.User.Name.StartsWith(SystemAccounts, StringComparison.Ordinal)
            ? ChangeSource.Controllers
            : ChangeSource.People;

    /// <summary>
    /// The index that keeps a change. A deletion may be the only record of an object that is older than the change log,
    /// so it is kept with people's changes when a component of the cluster deletes what people made.
    /// </summary>
    public static ChangeSource IndexOf(in ObjectWritten written, bool removes) =>
        (removes || written.IsDelete) && CleansUp(written.Request.User.Name)
        && FieldAuthors.IsMadeByPeople(written.Value)
            ? ChangeSource.People
            : SourceOf(written.Request);

    /// <summary>
    /// Most of a cluster's writes only report a state, and would use up the budget within minutes. Endpoints that
    /// controllers write are the status of a Service, but people's own go with their namespace like any object.
    /// </summary>
    public static bool IsRecorded(WriteRequest request, KubernetesObject value, bool removes)
    {
        if (request.IsDryRun || (!removes && request.Subresource == "status") || IsOfCheck(value))
        {
            return false;
        }

        return value is Endpoints or EndpointSlice
            ? SourceOf(request) == ChangeSource.People || (removes && IsFollowed(value))
            : IsFollowed(value);
    }

    /// <summary>Whether an object without a record is known to be unchanged.</summary>
    public static bool IsFollowed(KubernetesObject value) => value is Endpoints or EndpointSlice
        ? value.Metadata.OwnerReferences is not { Count: > 0 }
            && !IsMadeForService(label => value.Metadata.Labels?.GetValueOrDefault(label))
        : value is not (Lease or Event) && !IsOfCheck(value);

    private static bool IsOfCheck(KubernetesObject value) =>
        WellKnown.IsOfCheck(value.Metadata.Namespace, value.Metadata.Name);

    public static bool IsNeverRecorded(string resource) =>
        resource is "events" or "events.events.k8s.io" or "leases.coordination.k8s.io";

    /// <summary>Whether labels are those that Kubernetes' controllers give to endpoints.</summary>
    public static bool IsMadeForService(Func<string, string?> labelOf) =>
        labelOf("endpoints.kubernetes.io/managed-by") == "endpoint-controller"
        || labelOf("endpointslice.kubernetes.io/managed-by")
            is "endpointslice-controller.k8s.io" or "endpointslicemirroring-controller.k8s.io";

    public static ChangeAction ActionOf(in ObjectWritten written, bool removes) =>
        removes ? ChangeAction.Deleted
        : written.IsDelete ? ChangeAction.Deleting
        : written.Stored.IsEmpty ? ChangeAction.Created
        : ChangeAction.Updated;

    /// <summary>The other accounts of kube-system may delete their own objects at any rate.</summary>
    private static bool CleansUp(string user) => !user.StartsWith(SystemAccounts, StringComparison.Ordinal)
        || user[SystemAccounts.Length..] is "namespace-controller" or "generic-garbage-collector"
            or "pod-garbage-collector" or "node-controller" or "ttl-after-finished-controller"
            or "persistent-volume-binder" or "pv-protection-controller" or "pvc-protection-controller";
}
