using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Disruption budgets limit how many pods may be missing at a time. Each eviction decrements the budget; the disruption
/// controller increments it when a replacement is healthy (kubernetes, pkg/registry/core/pod/storage/eviction.go:
/// checkAndDecrement).
/// </summary>
internal sealed class DisruptionBudgets(
    ServedKind kind, ObjectStorage storage, ObjectWriter writer, TimeProvider time)
{
    /// <summary>Evicted pods that the disruption controller has not yet seen.</summary>
    private const int DisruptedMax = 2000;

    private const int RetrySeconds = 10;
    private const string Allowed = "DisruptionAllowed";

    /// <summary>The error for a budget that the disruption controller has not processed yet.</summary>
    public static StatusError StillProcessing(string name) =>
        Refuse($"The disruption budget {name} is still being processed by the server.") with
        {
            RetryAfterSeconds = RetrySeconds,
        };

    /// <summary>The budgets whose selectors match a pod.</summary>
    public async ValueTask<ApiResult<List<PodDisruptionBudget>>> FindAsync(Pod pod, CancellationToken cancellation)
    {
        byte[] prefix = ObjectKeys.All(kind.Description, pod.Metadata.Namespace);
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(KeyBounds.Prefix(prefix)), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        return found.Values.Select(
            stored => (PodDisruptionBudget)kind.Codec.Decode(stored.Value.Span, stored.ModRevision))
            .Where(budget => LabelSelectors.Matches(budget.Spec.Selector, pod.Metadata.Labels)).ToList();
    }

    /// <summary>Takes one disruption for a pod, or says why there is none left.</summary>
    public async ValueTask<StatusError?> TakeAsync(PodDisruptionBudget budget, Pod pod, WriteRequest request)
    {
        var write = new WriteRequest(kind, budget.Metadata.Namespace, budget.Metadata.Name)
        {
            Subresource = "status",
            Manager = FieldManager.Server,
            User = request.User,
            IsDryRun = request.IsDryRun,
            Cancellation = request.Cancellation,
        };
        ApiResult<WriteResult> written =
            await writer.UpdateAsync(before => Take((PodDisruptionBudget)before, pod.Metadata.Name), write);
        return written.Error;
    }

    private static StatusError Refuse(string why) =>
        new(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.")
        {
            Causes = [new StatusCause { Reason = "DisruptionBudget", Message = why }],
        };

    /// <summary>The counts are given only if they are current and explain the refusal.</summary>
    private static string Explain(PodDisruptionBudgetStatus status)
    {
        const string Closed = "does not allow evicting pods currently";
        string counts = $"needs {status.DesiredHealthy} healthy pods and has {status.CurrentHealthy} currently";
        Condition? why = status.Conditions?.Find(
            static condition => condition is { Type: Allowed, Status: "False", Message.Length: > 0 });
        return why is { Reason: "SyncFailed" } ? $"{Closed} because it failed sync: {why.Message}"
            : status.CurrentHealthy <= status.DesiredHealthy ? counts
            : why is null ? Closed
            : $"{Closed} ({why.Reason}): {why.Message}";
    }

    private static StatusError? Check(PodDisruptionBudget budget)
    {
        string name = budget.Metadata.Name;
        PodDisruptionBudgetStatus status = budget.Status;
        string? error =
            status.DisruptionsAllowed < 0 ? "pdb disruptions allowed is negative"
            : status.DisruptedPods?.Count > DisruptedMax
                ? "DisruptedPods map too big - too many evictions not confirmed by PDB controller"
            : null;
        return status.ObservedGeneration < budget.Metadata.Generation ? StillProcessing(name)
            : error is not null ? StatusErrors.Forbidden("policy", "poddisruptionbudget", name, error)
            : status.DisruptionsAllowed == 0 ? Refuse($"The disruption budget {name} {Explain(status)}")
            : null;
    }

    private ApiResult<KubernetesObject> Take(PodDisruptionBudget before, string pod)
    {
        if (Check(before) is { } refusal)
        {
            return refusal;
        }

        PodDisruptionBudget budget = before.Clone();
        DateTimeOffset now = ObjectLifecycle.Now(time);
        PodDisruptionBudgetStatus status = budget.Status;
        status.DisruptionsAllowed--;
        // The controller does not count the pod as healthy while it terminates.
        (status.DisruptedPods ??= [])[pod] = now;
        if (status.DisruptionsAllowed == 0)
        {
            SetExhausted(budget, now);
        }

        return budget;
    }

    private static void SetExhausted(PodDisruptionBudget budget, DateTimeOffset now)
    {
        List<Condition> all = budget.Status.Conditions ??= [];
        Condition? old = all.Find(static condition => condition.Type == Allowed);
        all.RemoveAll(static condition => condition.Type == Allowed);
        all.Add(new Condition
        {
            Type = Allowed,
            Status = "False",
            Reason = "InsufficientPods",
            ObservedGeneration = budget.Status.ObservedGeneration,
            LastTransitionTime = old is { Status: "False" } ? old.LastTransitionTime : now,
        });
    }
}
