using Keelson.Base;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Disruptions;

/// <summary>
/// How many pods the owners of some pods want (kubernetes, pkg/controller/disruption/disruption.go: getExpectedScale).
/// </summary>
/// <param name="find">A cached workload in the namespace of the pods, by kind and name.</param>
/// <param name="kinds">All that the server has.</param>
internal sealed class OwnerScales(
    Func<KindDescription, string, KubernetesObject?> find, IReadOnlyList<KindDescription> kinds)
{
    private static readonly KindDescription[] Cached =
        [Deployment.Definition, ReplicaSet.Definition, ReplicationController.Definition, StatefulSet.Definition];

    /// <param name="pods">Pods without an owner add nothing.</param>
    /// <param name="then">The plan for the sum.</param>
    /// <param name="fail">The plan for the reason why there is none.</param>
    public Plan Sum(IEnumerable<Pod> pods, Func<int, Plan> then, Func<string, Plan> fail)
    {
        Dictionary<string, int> scales = new(StringComparer.Ordinal);
        List<Pod> others = [];
        foreach (Pod pod in pods.DistinctBy(static pod => OwnerReferences.ControllerOf(pod)?.Uid))
        {
            if (FindWorkload(pod) is { } workload)
            {
                scales[workload.Metadata.Uid] = ReplicasOf(workload) ?? 1;
            }
            else if (OwnerReferences.ControllerOf(pod) is not null)
            {
                others.Add(pod);
            }
        }

        return QueryScales(others.ToArray(), scales.Values.Sum(static scale => (long)scale), then, fail);
    }

    private static int? ReplicasOf(KubernetesObject workload) => workload switch
    {
        Deployment deployment => deployment.Spec.Replicas,
        ReplicaSet set => set.Spec.Replicas,
        StatefulSet set => set.Spec.Replicas,
        _ => ((ReplicationController)workload).Spec.Replicas,
    };

    private static KindDescription? KindOf(OwnerReference owner, IEnumerable<KindDescription> among) =>
        among.FirstOrDefault(
            kind => kind.Name == owner.Kind && kind.Group == GroupVersion.Parse(owner.ApiVersion).Group);

    /// <summary>The replica sets of a deployment count as the deployment: during a rollout they want more.</summary>
    private KubernetesObject? FindWorkload(Pod pod) => FindOwner(pod) switch
    {
        ReplicaSet set when OwnerReferences.ControllerOf(set)?.Kind == Deployment.Definition.Name => FindOwner(set),
        var owner => owner,
    };

    private KubernetesObject? FindOwner(KubernetesObject value) =>
        OwnerReferences.ControllerOf(value) is { } owner && KindOf(owner, Cached) is { } kind
        && find(kind, owner.Name) is { } found && found.Metadata.Uid == owner.Uid
            ? found
            : null;

    /// <summary>Queries the scales of the owners that are not cached, one after the other.</summary>
    private Plan QueryScales(ArraySegment<Pod> pods, long sum, Func<int, Plan> then, Func<string, Plan> fail)
    {
        if (pods is not [var pod, .. var rest])
        {
            return then((int)Math.Min(sum, int.MaxValue));
        }

        OwnerReference owner = OwnerReferences.ControllerOf(pod)!;
        if (KindOf(owner, kinds) is not { } kind)
        {
            return Retry($"no matches for kind \"{owner.Kind}\" in version \"{owner.ApiVersion}\"");
        }

        if (KindOf(owner, Scheme.Kinds)?.Subresources.Contains("scale") == false)
        {
            return fail($"{KindKeys.ResourceOf(kind)} does not implement the scale subresource");
        }

        var key = new ObjectKey(pod.Metadata.Namespace, owner.Name);
        return new Plan
        {
            Query = new ServerQuery.ScaleOf(kind, key, scale => scale?.Metadata.Uid == owner.Uid
                ? QueryScales(rest, sum + scale.Spec.Replicas, then, fail)
                : fail($"found no controllers for pod \"{pod.Metadata.Name}\"")),
            WhenRefused = refusal => Retry(refusal.Message),
        };

        Plan Retry(string why) => fail(why) with { RequeueAfter = RetryDelays.WithoutEvent };
    }
}
