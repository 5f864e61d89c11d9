using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authorization.Bootstrap;

/// <summary>
/// Creates the default roles and bindings, and restores them at every start (kubernetes,
/// pkg/registry/rbac/rest/storage_rbac.go).
/// </summary>
internal sealed class BootstrapRoles(ObjectWriter writer, ServedKinds kinds, TimeProvider time, ILogger logger)
{
    private const string Exists = "AlreadyExists";
    private const string Missing = "NotFound";

    private IReadOnlyList<KubernetesObject> _remaining = BootstrapText.Load(writer.Features.Current);

    /// <summary>Writes all missing objects once; <see cref="RunAsync"/> retries those that failed.</summary>
    /// <param name="isNewCluster">Saves looking for each object before it is created.</param>
    public async Task WriteAsync(bool isNewCluster, CancellationToken stop)
    {
        // Concurrently, so that the store can commit them together.
        StatusError?[] errors = await Task.WhenAll(_remaining.Select(one => WriteAsync(one, isNewCluster, stop)));
        _remaining = [.. _remaining.Where((_, index) => errors[index] is not null)];
        if (errors.FirstOrDefault(error => error is not null) is { } first)
        {
            logger.BootstrapIncomplete(_remaining.Count, first.Message);
        }
        else
        {
            logger.Recovered(nameof(ApiLogMessages.BootstrapIncomplete));
        }
    }

    /// <summary>Retries until every object is written. A namespace may be missing at first.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (_remaining.Count > 0)
        {
            await Task.Delay(RetryDelays.AfterFailure, time, stop);
            await WriteAsync(isNewCluster: false, stop);
        }
    }

    private static bool HasOtherRole(KubernetesObject found, KubernetesObject expected) => (found, expected) switch
    {
        (ClusterRoleBinding one, ClusterRoleBinding other) => !one.RoleRef.DeepEquals(other.RoleRef),
        (RoleBinding one, RoleBinding other) => !one.RoleRef.DeepEquals(other.RoleRef),
        _ => false,
    };

    private async Task<StatusError?> WriteAsync(KubernetesObject expected, bool isNewCluster, CancellationToken stop)
    {
        KindDescription kind = expected.Kind;
        ObjectMeta metadata = expected.Metadata;
        var request = new WriteRequest(
            kinds.Find(kind.Group, kind.Version, kind.Plural)!, metadata.Namespace, metadata.Name)
        {
            User = UserInfo.Server,
            Cancellation = stop,
        };
        if (isNewCluster && (await writer.CreateAsync(expected, request)).IsOK)
        {
            return null;
        }

        KubernetesObject? stale = null;
        ApiResult<WriteResult> written = await writer.UpdateAsync(
            found =>
            {
                // The role of a binding is immutable, so the binding must be replaced.
                bool mustReplace = HasOtherRole(found, expected) && BootstrapMerge.MayChange(found);
                stale = mustReplace ? found : null;
                return mustReplace ? found.Clone() : BootstrapMerge.Apply(found, expected);
            },
            request);
        if (stale is not null)
        {
            await writer.DeleteAsync(new DeleteOptions(), request);
        }

        if (stale is not null || written.Error?.Reason == Missing)
        {
            written = await writer.CreateAsync(expected.Clone(), request);
        }

        // Another API server created it first.
        return written.IsOK || written.Error.Reason == Exists ? null : written.Error;
    }
}
