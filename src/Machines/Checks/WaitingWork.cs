using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Machines.Checks;

/// <summary>What users have asked for and not got. Their own objects show faults that no check has tried.</summary>
/// <param name="Pods">The first few that cannot start, and say why.</param>
/// <param name="ClaimsWithoutClass">Those that wait while no StorageClass is the default.</param>
/// <param name="RefusedWorkload">One in the namespace default that could not create a pod lately; null if none.</param>
internal sealed record WaitingWork(
    IReadOnlyList<WaitingPod> Pods, IReadOnlyList<string> ClaimsWithoutClass, string? RefusedWorkload)
{
    private const int ListedMax = 100;
    private const int DescribedMax = 5;

    /// <summary>A new pod may wait for a moment for its volume, or for its other objects.</summary>
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(10);

    /// <summary>A controller that is refused tries again at least this often.</summary>
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(20);

    public static WaitingWork None { get; } = new([], [], null);

    /// <summary>The first few whose pods the API refuses.</summary>
    public IReadOnlyList<(ObjectKey Name, string Reason)> RefusedDeployments { get; init; } = [];

    public static async Task<WaitingWork> ReadAsync(ApiClient client, DateTimeOffset now, CancellationToken end)
    {
        var pending = new ListOptions { FieldSelector = "status.phase=Pending", Limit = ListedMax };
        WaitingPod[] pods = await (await client.ListAsync<Pod>("", pending, end)).Items.ToAsyncEnumerable()
            .Where(pod => pod.Metadata.DeletionTimestamp is null && now - pod.Metadata.CreationTimestamp >= StartMax
                && !WellKnown.IsOfCheck(pod.Metadata.Namespace, pod.Metadata.Name) && !Intention.IsMarked(pod.Metadata))
            .OrderBy(IsQueued).Select(async (Pod pod, CancellationToken stop) => await DescribeAsync(client, pod, stop))
            .OfType<WaitingPod>().Take(DescribedMax).ToArrayAsync(end);
        Event? refusal = await FindLastWarningAsync(client, "default", "reason=FailedCreate", end);
        string? refused = refusal is { InvolvedObject: var owner } && now - refusal.LastTimestamp < RetryMax
            ? $"{owner.Kind} {owner.Name}"
            : null;
        return new WaitingWork(pods, await ListClaimsWithoutClassAsync(client, end), refused)
        {
            RefusedDeployments = await
                (from each in client.EnumerateAsync<Deployment>("", "", end)
                 from condition in each.Status.Conditions ?? []
                 where condition is { Type: "ReplicaFailure", Status: "True", Reason: "FailedCreate" }
                 select (ObjectKey.Of(each), condition.Message)).Take(DescribedMax).ToArrayAsync(end),
        };
    }

    private static bool IsQueued(Pod pod) => pod.Spec.NodeName.Length == 0
        && pod.Metadata.OwnerReferences?.Exists(static owner => owner.Kind == "Job") == true;

    /// <summary>Null for a pod that is only slow, or whose own program has not finished or keeps failing.</summary>
    private static async Task<WaitingPod?> DescribeAsync(ApiClient client, Pod pod, CancellationToken end)
    {
        ContainerStatus[] all = [.. pod.Status.InitContainerStatuses ?? [], .. pod.Status.ContainerStatuses ?? []];
        if (Array.Exists(all, static each => each.State.Running is not null || each.RestartCount > 0))
        {
            return null;
        }

        string own = $"involvedObject.uid={pod.Metadata.Uid},reason!=FailedScheduling";
        string? reason = pod.Spec.NodeName.Length == 0
            ? pod.Status.Conditions?.Find(static each => each.Reason == "Unschedulable")?.Message
            : all.Select(static each => each.State.Waiting?.Message).FirstOrDefault(static text => text?.Length > 0)
                ?? (await FindLastWarningAsync(client, pod.Metadata.Namespace, own, end))?.Message;
        return reason is null ? null : new(ObjectKey.Of(pod), pod.Spec.NodeName, reason)
        {
            IsQueued = IsQueued(pod),
        };
    }

    private static async Task<Event?> FindLastWarningAsync(
        ApiClient client, string space, string selector, CancellationToken end) =>
        (await client.ListAsync<Event>(space, new() { FieldSelector = $"type=Warning,{selector}" }, end)).Items
            .MaxBy(static each => each.LastTimestamp);

    private static async Task<string[]> ListClaimsWithoutClassAsync(ApiClient client, CancellationToken end)
    {
        bool hasDefault = (await client.ListAsync<StorageClass>("", null, end)).Items.Any(static each =>
            each.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.DefaultClassAnnotation) == "true");
        return hasDefault ? [] : await
            (from claim in client.EnumerateAsync<PersistentVolumeClaim>("", "", end)
             where claim.Status.Phase == "Pending" && claim.Spec is { StorageClassName: null, VolumeName: "" }
             select $"{ObjectKey.Of(claim)}").ToArrayAsync(end);
    }
}

/// <param name="Node">Empty if it fits none.</param>
internal sealed record WaitingPod(ObjectKey Name, string Node, string Reason)
{
    /// <summary>Jobs are often submitted faster than there is room for their pods.</summary>
    public bool IsQueued { get; init; }
}
