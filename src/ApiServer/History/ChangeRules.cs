using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.ApiServer.History;

/// <summary>Decides which writes are recorded, and whose they are.</summary>
internal static class ChangeRules
{
    public static ChangeSource SourceOf(WriteRequest request) =>
        request.User.Name is "system:kube-scheduler" or "system:kube-controller-manager"
        || request.User.Name == UserInfo.Server.Name
        || request.User.Name.StartsWith("system:node:", StringComparison.Ordinal)
        || request.User.Name.StartsWith("system:serviceaccount:kube-system:", StringComparison.Ordinal)
            ? ChangeSource.Controllers
            : ChangeSource.People;

    /// <summary>
    /// Most of a cluster's writes only report a state, and would use up the budget within minutes. Endpoints that
    /// controllers write are the status of a Service.
    /// </summary>
    public static bool IsRecorded(WriteRequest request, KubernetesObject value, bool removes) =>
        !request.IsDryRun
        && (removes || request.Subresource != "status")
        && (IsAlwaysRecorded(value)
            || (value is Endpoints or EndpointSlice && SourceOf(request) == ChangeSource.People));

    public static bool IsAlwaysRecorded(KubernetesObject value) =>
        value is not (Lease or Event or Endpoints or EndpointSlice);

    public static ChangeAction ActionOf(in ObjectWritten written, bool removes) =>
        removes ? ChangeAction.Deleted
        : written.IsDelete ? ChangeAction.Deleting
        : written.Stored.IsEmpty ? ChangeAction.Created
        : ChangeAction.Updated;
}
