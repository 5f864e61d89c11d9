using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Moves a Deployment's pods from old ReplicaSets to the one with its template. A plan is one step; the next begins
/// when its effects are seen (kubernetes, pkg/controller/deployment).
/// </summary>
internal static class DeploymentPlan
{
    /// <param name="sets">At least its ReplicaSets, and the orphans that it selects.</param>
    /// <param name="pods">All pods of these ReplicaSets.</param>
    /// <param name="isTaken">Whether there is a ReplicaSet of that name.</param>
    public static Plan Of(
        Deployment deployment,
        IEnumerable<ReplicaSet> sets,
        IEnumerable<Pod> pods,
        Func<string, bool> isTaken,
        Moment now)
    {
        ControllerRefManager<ReplicaSet> claims =
            ControllerRefManager<ReplicaSet>.Of(
                deployment, LabelSelectors.Read(deployment.Spec.Selector ?? new()), sets);
        Rollout before = Rollout.Of(deployment, claims.Kept);
        if (deployment.Metadata.DeletionTimestamp is not null)
        {
            return DeploymentWrites.Between(before, before, new RolloutStatus(before, now).Describe(false), now);
        }

        Rollout numbered = Revisions.Number(before);
        if (Rollback.Of(numbered) is { } rollback)
        {
            return new Plan { Writes = [.. claims.Writes, rollback] };
        }

        Rollout scaled = deployment.Spec.Paused || ProportionalScaling.IsDue(before)
            ? ProportionalScaling.Scale(numbered)
            : numbered;
        bool isRollout = !deployment.Spec.Paused && ReferenceEquals(scaled, numbered);
        Rollout after = isRollout ? Step(numbered, pods) : scaled;
        if (after.New is { Metadata: { Uid: "", Name: var name } } && isTaken(name))
        {
            return DeploymentWrites.ChangeHash(deployment);
        }

        var status = new RolloutStatus(after, now);
        Plan plan = DeploymentWrites.Between(before, after, status.Describe(isRollout), now);
        return plan with
        {
            Writes =
            [
                .. claims.Writes,
                .. deployment.Spec.Paused || status.IsComplete ? Revisions.CleanUp(after) : [],
                .. plan.Writes,
            ],
            RequeueAfter = isRollout ? status.UntilTimeout() : null,
        };
    }

    private static Rollout Step(Rollout rollout, IEnumerable<Pod> pods) =>
        rollout.Deployment.Spec.Strategy.Type == "Recreate"
            ? Recreation.Step(rollout, pods)
            : RollingUpdate.Step(rollout);
}
