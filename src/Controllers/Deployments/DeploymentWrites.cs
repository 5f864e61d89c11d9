using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>What has to be written to get from one state of a rollout to the next.</summary>
internal static class DeploymentWrites
{
    private const string Scaling = "ScalingReplicaSet";

    /// <param name="after">The rollout as it shall be.</param>
    public static Plan Between(Rollout before, Rollout after, DeploymentStatus status, DateTimeOffset now) => new()
    {
        Writes =
        [
            .. after.All.Except(before.All).Select(set => Change(before, set)),
            .. WriteStatus(before.Deployment, status, RevisionOf(after)),
        ],
        WhenRefused = after.New is { Metadata.Uid: "" } created
            ? refusal => new Plan
            {
                Writes =
                [
                    .. WriteStatus(
                        before.Deployment,
                        RolloutStatus.OfFailure(before.Deployment, created.Metadata.Name, refusal, now),
                        revision: null),
                ],
            }
            : null,
    };

    /// <summary>Handles a hash collision with another template.</summary>
    public static Plan ChangeHash(Deployment deployment)
    {
        DeploymentStatus status = deployment.Status.Clone();
        status.CollisionCount = (status.CollisionCount ?? 0) + 1;
        return new Plan { Writes = [.. WriteStatus(deployment, status, revision: null)] };
    }

    private static Write Change(Rollout before, ReplicaSet set)
    {
        Deployment deployment = before.Deployment;
        string name = set.Metadata.Name;
        ReplicaSet? old = before.All.FirstOrDefault(old => old.Metadata.Uid == set.Metadata.Uid);
        int from = old is null ? 0 : Rollout.SizeOf(old);
        int to = Rollout.SizeOf(set);
        PlannedEvent? scaled = from == to ? null : PlannedEvent.Normal(
            deployment, Scaling, $"Scaled {(from < to ? "up" : "down")} replica set {name} from {from} to {to}");
        return old is not null ? new Write.Update(set) { Done = scaled } : new Write.Create(set)
        {
            Done = scaled,
            Refused = PlannedEvent.Warning(
                deployment, Conditions.CreationFailed, RolloutStatus.CreationFailed(name, PlannedEvent.Detail)),
        };
    }

    /// <summary>The revision is an annotation, which a status update may change as well.</summary>
    private static IEnumerable<Write> WriteStatus(Deployment deployment, DeploymentStatus status, string? revision)
    {
        string? known = deployment.Metadata.Annotations?.GetValueOrDefault(DeploymentAnnotations.Revision);

        // Kubernetes 1.34 drops the number of terminating pods, so its absence alone causes no write.
        DeploymentStatus kept = status.Clone();
        kept.TerminatingReplicas = deployment.Status.TerminatingReplicas is null ? null : status.TerminatingReplicas;
        if (kept.DeepEquals(deployment.Status) && (revision is null || revision == known))
        {
            return [];
        }

        Deployment copy = deployment.Clone();
        copy.Status = status;
        if (revision is not null)
        {
            (copy.Metadata.Annotations ??= [])[DeploymentAnnotations.Revision] = revision;
        }

        return [new Write.UpdateStatus(copy)];
    }

    private static string? RevisionOf(Rollout rollout) =>
        rollout.New?.Metadata.Annotations?.GetValueOrDefault(DeploymentAnnotations.Revision);
}
