using Keelson.Controllers.Ownership;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Ends all old pods before the first new one begins, for programs that cannot run twice (kubernetes,
/// pkg/controller/deployment/recreate.go).
/// </summary>
internal static class Recreation
{
    /// <param name="pods">All pods of its ReplicaSets, those that are being deleted included.</param>
    public static Rollout Step(Rollout rollout, IEnumerable<Pod> pods)
    {
        if (rollout.Old.Any(static set => Rollout.SizeOf(set) > 0))
        {
            return rollout.Old.Aggregate(rollout, static (all, set) =>
                Rollout.SizeOf(set) > 0 ? all.Resize(set, 0) : all);
        }

        string? current = rollout.New?.Metadata.Uid;
        if (rollout.Old.Any(static set => set.Status.Replicas > 0)
            || pods.Any(pod => !PodStates.HasEnded(pod) && OwnerReferences.ControllerOf(pod)?.Uid != current))
        {
            return rollout;
        }

        if (rollout.New is null)
        {
            rollout = Revisions.CreateNew(rollout);
        }

        ReplicaSet next = rollout.New!;
        return Rollout.SizeOf(next) == rollout.Replicas && next.Metadata.Uid.Length > 0
            ? rollout
            : rollout.Resize(next, rollout.Replicas);
    }
}
