using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// The ReplicaSets of a Deployment are its history, numbered by revisions. The newest template has the highest, even
/// after a rollback (kubernetes, pkg/controller/deployment/util: SetNewReplicaSetAnnotations).
/// </summary>
internal static class Revisions
{
    private const int HistoryLengthMax = 2000;

    /// <summary>Gives the new ReplicaSet the highest revision, and the Deployment's annotations.</summary>
    public static Rollout Number(Rollout rollout)
    {
        if (rollout.New is not { } current)
        {
            return rollout;
        }

        ReplicaSet copy = current.Clone();
        copy.Spec.MinReadySeconds = rollout.Deployment.Spec.MinReadySeconds;
        Annotate(copy.Metadata.Annotations ??= [], rollout);
        return copy.DeepEquals(current) ? rollout : rollout.Replace(current, copy);
    }

    /// <summary>With a ReplicaSet for the new template, which has no pods yet.</summary>
    public static Rollout CreateNew(Rollout rollout)
    {
        Deployment deployment = rollout.Deployment;
        string hash = Templates.Hash(deployment.Spec.Template, deployment.Status.CollisionCount);
        var set = new ReplicaSet
        {
            Metadata = new ObjectMeta
            {
                Name = Templates.NameOf(deployment.Metadata.Name, hash),
                Namespace = deployment.Metadata.Namespace,
                OwnerReferences = [OwnerReferences.ReferenceTo(deployment)],
                Annotations = [],
            },
            Spec = new ReplicaSetSpec
            {
                Replicas = 0,
                MinReadySeconds = deployment.Spec.MinReadySeconds,
                Selector = deployment.Spec.Selector?.Clone() ?? new LabelSelector(),
                Template = deployment.Spec.Template.Clone(),
            },
        };
        (set.Spec.Selector.MatchLabels ??= [])[Templates.HashLabel] = hash;
        (set.Spec.Template.Metadata.Labels ??= [])[Templates.HashLabel] = hash;
        set.Metadata.Labels = new Dictionary<string, string>(set.Spec.Template.Metadata.Labels);
        Annotate(set.Metadata.Annotations, rollout);
        return rollout with { New = set };
    }

    /// <summary>
    /// Deletes what exceeds the history's limit, the lowest revisions first, unless it still has pods.
    /// </summary>
    public static IEnumerable<Write> CleanUp(Rollout rollout)
    {
        ReplicaSet[] old = [.. rollout.Old.Where(static set => set.Metadata.DeletionTimestamp is null)];
        int surplus = old.Length - (rollout.Deployment.Spec.RevisionHistoryLimit ?? int.MaxValue);
        return old.OrderBy(static set => DeploymentAnnotations.ReadNumber(set, DeploymentAnnotations.Revision))
            .Take(Math.Max(0, surplus))
            .Where(static set => Rollout.SizeOf(set) == 0 && set.Status.Replicas == 0
                && set.Metadata.Generation <= set.Status.ObservedGeneration)
            .Select(static set => new Write.Delete(set));
    }

    private static void Annotate(Dictionary<string, string> annotations, Rollout rollout)
    {
        foreach ((string name, string value) in DeploymentAnnotations.ToCopy(rollout.Deployment))
        {
            annotations[name] = value;
        }

        long revision = 1 + rollout.Old
            .Select(static set => DeploymentAnnotations.ReadNumber(set, DeploymentAnnotations.Revision))
            .DefaultIfEmpty().Max();
        string before = annotations.GetValueOrDefault(DeploymentAnnotations.Revision, "");
        _ = long.TryParse(before, CultureInfo.InvariantCulture, out long number);
        if (number < revision)
        {
            annotations[DeploymentAnnotations.Revision] = DeploymentAnnotations.Write(revision);
            if (before.Length > 0)
            {
                annotations[DeploymentAnnotations.RevisionHistory] =
                    AddToHistory(annotations.GetValueOrDefault(DeploymentAnnotations.RevisionHistory, ""), before);
            }
        }
    }

    /// <summary>Forgets the oldest revisions when the list gets too long.</summary>
    private static string AddToHistory(string history, string revision)
    {
        string all = history.Length == 0 ? revision : $"{history},{revision}";
        return all.Length <= HistoryLengthMax
            ? all
            : all[(all.IndexOf(',', all.Length - HistoryLengthMax - 1) + 1)..];
    }
}
