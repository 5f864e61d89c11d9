using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Scales a Deployment during a rollout without moving the rollout on: each ReplicaSet keeps its share of the pods
/// (kubernetes, pkg/controller/deployment/sync.go: scale).
/// </summary>
internal static class ProportionalScaling
{
    /// <summary>The ReplicaSets were last scaled for another size of the Deployment.</summary>
    public static bool IsDue(Rollout rollout) => rollout.Active.Any(set =>
        set.Metadata.Annotations?.ContainsKey(DeploymentAnnotations.DesiredReplicas) == true
        && DeploymentAnnotations.ReadNumber(set, DeploymentAnnotations.DesiredReplicas) != rollout.Replicas);

    public static Rollout Scale(Rollout rollout)
    {
        ReplicaSet[] active = [.. rollout.Active];
        return active.Length == 0 ? ScaleNewest(rollout)
            : active.Length == 1 ? rollout.Resize(active[0], rollout.Replicas)
            : IsSaturated(rollout) ? rollout.Old.Where(static set => Rollout.SizeOf(set) > 0)
                .Aggregate(rollout, static (all, set) => all.Resize(set, 0))
            : rollout.Deployment.Spec.Strategy.Type == "RollingUpdate" ? Share(rollout, active)
            : rollout;
    }

    private static Rollout ScaleNewest(Rollout rollout) =>
        (rollout.New ?? (rollout.Old is [.., var last] ? last : null)) is { } newest
        && Rollout.SizeOf(newest) != rollout.Replicas
            ? rollout.Resize(newest, rollout.Replicas)
            : rollout;

    /// <summary>The new ReplicaSet does all the work already.</summary>
    private static bool IsSaturated(Rollout rollout) =>
        rollout.New is { } current && Rollout.SizeOf(current) == rollout.Replicas
        && current.Status.AvailableReplicas == rollout.Replicas
        && DeploymentAnnotations.ReadNumber(current, DeploymentAnnotations.DesiredReplicas) == rollout.Replicas;

    private static Rollout Share(Rollout rollout, ReplicaSet[] active)
    {
        int allowed = rollout.Replicas == 0 ? 0 : rollout.Replicas + Limits.Of(rollout.Deployment).MaxSurge;
        int change = allowed - rollout.Total;
        ReplicaSet[] bySize = [.. SortBySize(active, newestFirst: change > 0)];
        int[] changes = new int[bySize.Length];
        int left = change;
        for (int index = 0; index < bySize.Length; index++)
        {
            int own = left == 0 ? 0 : ChangeOf(bySize[index], rollout, allowed);
            changes[index] = change > 0 ? Math.Min(own, left) : change < 0 ? Math.Max(own, left) : 0;
            left -= changes[index];
        }

        // What rounding left over goes to the largest.
        changes[0] += left;
        return bySize.Zip(changes).Aggregate(rollout, static (all, next) =>
            all.Resize(next.First, Math.Max(0, Rollout.SizeOf(next.First) + next.Second)));
    }

    /// <summary>Scales the ReplicaSet by how much the Deployment's size has changed since it was last scaled.</summary>
    private static int ChangeOf(ReplicaSet set, Rollout rollout, int allowed)
    {
        int size = Rollout.SizeOf(set);
        long before = DeploymentAnnotations.ReadNumber(set, DeploymentAnnotations.MaxReplicas);
        if (before <= 0)
        {
            before = Math.Max(1, rollout.Deployment.Status.Replicas);
        }

        return (int)Math.Round((double)size * allowed / before, MidpointRounding.AwayFromZero) - size;
    }

    private static IEnumerable<ReplicaSet> SortBySize(ReplicaSet[] sets, bool newestFirst)
    {
        IOrderedEnumerable<ReplicaSet> sorted = sets.OrderByDescending(Rollout.SizeOf);
        return newestFirst
            ? sorted.ThenByDescending(static set => set.Metadata.CreationTimestamp)
            : sorted.ThenBy(static set => set.Metadata.CreationTimestamp);
    }
}
