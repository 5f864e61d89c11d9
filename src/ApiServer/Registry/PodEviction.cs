using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Deletes a pod if its disruption budget allows that, for example when a node is drained (kubernetes,
/// pkg/registry/core/pod/storage/eviction.go).
/// </summary>
internal sealed class PodEviction(
    ObjectStorage storage, ObjectWriter writer, DisruptionBudgets budgets, TimeProvider time)
{
    private const int ConflictCode = 409;
    private const int TriesMax = 20;

    private static readonly StatusError TooManyBudgets = new(
        500,
        "",
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.");

    /// <summary>Null if the pod was deleted or is terminating.</summary>
    /// <param name="options">Options of the deletion.</param>
    /// <param name="request">Targets the pod.</param>
    public async ValueTask<StatusError?> EvictAsync(DeleteOptions options, WriteRequest request)
    {
        // Upstream skips an empty version when it marks the pod, and then replaces it.
        if (options.Preconditions?.ResourceVersion is "" && !request.IsDryRun)
        {
            options = options.Clone();
            options.Preconditions!.ResourceVersion = null;
        }

        byte[] key = ObjectKeys.Of(request.Kind.Description, request.Namespace, request.Name);
        for (int tries = 1; ; tries++)
        {
            ApiResult<KeyResult> read = await storage.ReadAsync(key, request.Cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            if (read.Value.Stored is not { } stored)
            {
                return StatusErrors.NotFound(request.Kind.Description, request.Name);
            }

            var pod = (Pod)request.Kind.Codec.Decode(stored.Value.Span, stored.ModRevision);
            if (NodeUser.TryRead(request.User, out string node) && pod.Spec.NodeName != node)
            {
                // kubernetes, plugin/pkg/admission/noderestriction/admission.go: admitPodEviction.
                return StatusErrors.Forbidden(
                    "", "pods", request.Name, $"node {node} can only evict pods with spec.nodeName set to itself");
            }

            if (!IsUncounted(pod))
            {
                return await EvictCountedAsync(pod, options, request);
            }

            // A pending pod may have started since, and then counts for budgets: delete it only if unchanged.
            StatusError? error = await DeleteAsync(pod, IsFinishedOrTerminating(pod) ? null : pod, options, request);
            if (error?.Code != ConflictCode || options.Preconditions?.ResourceVersion is not null || tries == TriesMax)
            {
                return error;
            }
        }
    }

    private static bool IsFinishedOrTerminating(Pod pod) =>
        pod.Status.Phase is "Succeeded" or "Failed" || pod.Metadata.DeletionTimestamp is not null;

    /// <summary>Pods that finished or have not started do not count for budgets.</summary>
    private static bool IsUncounted(Pod pod) => IsFinishedOrTerminating(pod) || pod.Status.Phase == "Pending";

    /// <summary>The pod is not ready, so evicting it does not reduce the number of healthy pods.</summary>
    private static bool CanBypassBudget(Pod pod, PodDisruptionBudget budget) => !PodConditions.IsReady(pod)
        && (budget.Spec.UnhealthyPodEvictionPolicy == "AlwaysAllow"
            || (budget.Status.DesiredHealthy > 0 && budget.Status.CurrentHealthy >= budget.Status.DesiredHealthy));

    private async ValueTask<StatusError?> EvictCountedAsync(Pod pod, DeleteOptions options, WriteRequest request)
    {
        ApiResult<List<PodDisruptionBudget>> found = await budgets.FindAsync(pod, request.Cancellation);
        if (!found.IsOK)
        {
            return found.Error;
        }

        switch (found.Value)
        {
            case []:
                return await DeleteAsync(pod, null, options, request);
            case [var budget] when CanBypassBudget(pod, budget):
                StatusError? error = await DeleteAsync(pod, pod, options, request);
                // The pod may have become ready meanwhile; the client's own precondition is reported as a conflict.
                return error?.Code == ConflictCode && options.Preconditions?.ResourceVersion is null
                    ? DisruptionBudgets.StillProcessing(budget.Metadata.Name)
                    : error;
            case [var budget]:
                return await budgets.TakeAsync(budget, pod, request)
                    ?? (await DeleteAsync(pod, null, options, request))?.WithoutRetry;
            default:
                return TooManyBudgets;
        }
    }

    /// <summary>Records the reason in the pod's status, then deletes it.</summary>
    /// <param name="pod">The pod as it was read.</param>
    /// <param name="expected">A pod that must not have changed; null if that does not matter.</param>
    /// <param name="options">Options of the deletion.</param>
    /// <param name="request">Targets the pod.</param>
    private async ValueTask<StatusError?> DeleteAsync(
        Pod pod, Pod? expected, DeleteOptions options, WriteRequest request)
    {
        string? version = options.Preconditions?.ResourceVersion ?? expected?.Metadata.ResourceVersion;
        string uid = options.Preconditions?.Uid ?? pod.Metadata.Uid;
        if (!request.IsDryRun)
        {
            ApiResult<WriteResult> marked = await writer.UpdateAsync(
                before => Mark((Pod)before, version, uid), request with { Subresource = "status" });
            if (!marked.IsOK)
            {
                return marked.Error;
            }

            version = version is null
                ? null
                : marked.Value.Stored.Revision.Value.ToString(CultureInfo.InvariantCulture);
        }

        DeleteOptions exact = options.Clone();
        exact.Preconditions = new Preconditions { Uid = uid, ResourceVersion = version };
        return (await writer.DeleteAsync(exact, request)).Error?.WithoutRetry;
    }

    private ApiResult<KubernetesObject> Mark(Pod before, string? version, string uid)
    {
        if (Deletion.Check(before, new Preconditions { Uid = uid, ResourceVersion = version }) is { } conflict)
        {
            return conflict;
        }

        Pod pod = before.Clone();
        var condition = new PodCondition
        {
            Type = "DisruptionTarget",
            Status = "True",
            Reason = "EvictionByEvictionAPI",
            Message = "Eviction API: evicting",
        };
        PodConditions.Set(pod.Status, condition, ObjectLifecycle.Now(time));
        return pod;
    }
}
