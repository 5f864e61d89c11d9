using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Gives a Deployment the template of the revision that its annotation names (kubernetes,
/// pkg/controller/deployment/rollback.go).
/// </summary>
internal static class Rollback
{
    /// <summary>Null if none is asked for. The annotation is removed whether or not the rollback is possible.</summary>
    public static Write? Of(Rollout rollout)
    {
        Deployment deployment = rollout.Deployment;
        string? text = deployment.Metadata.Annotations?.GetValueOrDefault(DeploymentAnnotations.RollbackTo);
        if (deployment.Spec.Paused || !long.TryParse(text, CultureInfo.InvariantCulture, out long revision))
        {
            return null;
        }

        ReplicaSet? target = revision == 0
            ? rollout.Old.Where(static set => RevisionOf(set) > 0).MaxBy(RevisionOf)
            : rollout.All.FirstOrDefault(set => RevisionOf(set) == revision);
        Deployment copy = deployment.Clone();
        copy.Metadata.Annotations!.Remove(DeploymentAnnotations.RollbackTo);
        PlannedEvent outcome = target is not null ? Restore(copy, target) : PlannedEvent.Warning(
            deployment,
            "DeploymentRollbackRevisionNotFound",
            revision == 0 ? "Unable to find last revision." : "Unable to find the revision to rollback to.");
        return new Write.Update(copy) { Done = outcome };
    }

    private static PlannedEvent Restore(Deployment deployment, ReplicaSet target)
    {
        string name = deployment.Metadata.Name;
        if (Templates.AreEqual(target.Spec.Template, deployment.Spec.Template))
        {
            return PlannedEvent.Warning(
                deployment,
                "DeploymentRollbackTemplateUnchanged",
                $"The rollback revision contains the same template as current deployment \"{name}\"");
        }

        deployment.Spec.Template = target.Spec.Template.Clone();
        deployment.Spec.Template.Metadata.Labels?.Remove(Templates.HashLabel);
        // Otherwise the change cause of the abandoned revision would be copied to the restored one.
        deployment.Metadata.Annotations = deployment.Metadata.Annotations!
            .Except(DeploymentAnnotations.ToCopy(deployment)).Concat(DeploymentAnnotations.ToCopy(target))
            .ToDictionary();
        return PlannedEvent.Normal(
            deployment, "DeploymentRollback", $"Rolled back deployment \"{name}\" to revision {RevisionOf(target)}");
    }

    private static long RevisionOf(ReplicaSet set) =>
        DeploymentAnnotations.ReadNumber(set, DeploymentAnnotations.Revision);
}
