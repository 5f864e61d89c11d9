using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Replaces pods gradually: first the new ReplicaSet grows as far as the surge allows, then the old ones shrink as far
/// as enough pods stay available (kubernetes, pkg/controller/deployment/rolling.go).
/// </summary>
internal static class RollingUpdate
{
    public static Rollout Step(Rollout rollout)
    {
        if (rollout.New is null)
        {
            rollout = Revisions.CreateNew(rollout);
        }

        ReplicaSet current = rollout.New!;
        int size = SizeOfNew(rollout);
        // The old ReplicaSets wait until the new ReplicaSet's pods are there.
        return size != Rollout.SizeOf(current) || current.Metadata.Uid.Length == 0
            ? rollout.Resize(current, size)
            : ShrinkOld(rollout);
    }

    private static int SizeOfNew(Rollout rollout)
    {
        int size = Rollout.SizeOf(rollout.New!);
        // A ReplicaSet that has not seen its new size may still create pods for the old one.
        bool isSettled = rollout.Old.All(static set => set.Status.ObservedGeneration >= set.Metadata.Generation);
        int headroom = isSettled ? rollout.Replicas + Limits.Of(rollout.Deployment).MaxSurge - rollout.Occupied : 0;
        return size > rollout.Replicas ? rollout.Replicas
            : size + Math.Clamp(headroom, 0, rollout.Replicas - size);
    }

    private static Rollout ShrinkOld(Rollout rollout)
    {
        int minAvailable = rollout.Replicas - Limits.Of(rollout.Deployment).MaxUnavailable;
        int unavailableNew = Rollout.SizeOf(rollout.New!) - Rollout.AvailableOf(rollout.New!);
        int removable = rollout.Total - minAvailable - unavailableNew;
        if (removable <= 0)
        {
            return rollout;
        }

        // Pods that are not available go first. Otherwise, they could block the update forever.
        Rollout healthy = Shrink(
            rollout, removable, static set => Rollout.SizeOf(set) - Rollout.AvailableOf(set));
        int available = rollout.All.Sum(Rollout.AvailableOf);
        return Shrink(healthy, available - minAvailable, Rollout.SizeOf);
    }

    /// <summary>Takes pods from the old ReplicaSets, the oldest first.</summary>
    /// <param name="count">How many pods may go at most.</param>
    /// <param name="spare">How many of a ReplicaSet may go.</param>
    private static Rollout Shrink(Rollout rollout, int count, Func<ReplicaSet, int> spare)
    {
        foreach (ReplicaSet set in rollout.Old)
        {
            int less = Math.Min(count, spare(set));
            if (less > 0)
            {
                rollout = rollout.Resize(set, Rollout.SizeOf(set) - less);
                count -= less;
            }
        }

        return rollout;
    }
}
