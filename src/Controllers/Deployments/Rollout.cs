using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// A Deployment with its ReplicaSets, as they are or as they shall be. Never changed: each rule returns another one,
/// and the difference is what gets written.
/// </summary>
/// <param name="New">The ReplicaSet with the Deployment's template; null before it exists.</param>
/// <param name="Old">All other ReplicaSets, the oldest first.</param>
internal sealed record Rollout(Deployment Deployment, ReplicaSet? New, IReadOnlyList<ReplicaSet> Old)
{
    public int Replicas => Deployment.Spec.Replicas ?? 1;

    public IEnumerable<ReplicaSet> All => New is null ? Old : [.. Old, New];

    public IEnumerable<ReplicaSet> Active => All.Where(static set => SizeOf(set) > 0);

    /// <summary>How many pods the ReplicaSets shall have together.</summary>
    public int Total => All.Sum(SizeOf);

    /// <summary>How many pods there are or will be: some that nobody wants any more may not be deleted yet.</summary>
    public int Occupied => All.Sum(static set => Math.Max(SizeOf(set), set.Status.Replicas));

    public static Rollout Of(Deployment deployment, IEnumerable<ReplicaSet> sets)
    {
        ReplicaSet[] all =
        [
            .. sets.OrderBy(static set => set.Metadata.CreationTimestamp)
                .ThenBy(static set => set.Metadata.Name, StringComparer.Ordinal),
        ];
        // More than one can have the template after an upgrade of the API.
        ReplicaSet? current = Array.Find(all, set => Templates.AreEqual(set.Spec.Template, deployment.Spec.Template));
        return new Rollout(deployment, current, [.. all.Where(set => set != current)]);
    }

    public static int SizeOf(ReplicaSet set) => set.Spec.Replicas ?? 1;

    /// <summary>Pods that are about to be deleted do not count, although the status may still show them.</summary>
    public static int AvailableOf(ReplicaSet set) => Math.Min(SizeOf(set), set.Status.AvailableReplicas);

    /// <summary>A copy with one ReplicaSet resized; that ReplicaSet also records the Deployment's size.</summary>
    public Rollout Resize(ReplicaSet set, int size)
    {
        string desired = DeploymentAnnotations.Write(Replicas);
        string max = DeploymentAnnotations.Write(Replicas + Limits.Of(Deployment).MaxSurge);
        Dictionary<string, string>? annotations = set.Metadata.Annotations;
        if (SizeOf(set) == size && annotations?.GetValueOrDefault(DeploymentAnnotations.DesiredReplicas) == desired
            && annotations.GetValueOrDefault(DeploymentAnnotations.MaxReplicas) == max)
        {
            return this;
        }

        ReplicaSet copy = set.Clone();
        copy.Spec.Replicas = size;
        copy.Metadata.Annotations ??= [];
        copy.Metadata.Annotations[DeploymentAnnotations.DesiredReplicas] = desired;
        copy.Metadata.Annotations[DeploymentAnnotations.MaxReplicas] = max;
        return Replace(set, copy);
    }

    public Rollout Replace(ReplicaSet before, ReplicaSet after) =>
        before == New
            ? this with { New = after }
            : this with { Old = [.. Old.Select(set => set == before ? after : set)] };
}
