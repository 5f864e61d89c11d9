using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>The node of a pod, and the objects that the pod lets the node read.</summary>
/// <param name="Node">Where the pod runs.</param>
/// <param name="Namespace">The namespace of the pod and the objects.</param>
/// <param name="Objects">By kind and name.</param>
internal sealed record PodLinks(
    string Node, string Namespace, string Name, IReadOnlyList<(LinkedKind Kind, string Name)> Objects)
{
    /// <summary>
    /// A mirror pod links nothing: its node has written it, and must not give rights to itself (kubernetes,
    /// plugin/pkg/auth/authorizer/node/graph.go: AddPod).
    /// </summary>
    public static PodLinks Of(Pod pod) => new(
        pod.Spec.NodeName,
        pod.Metadata.Namespace,
        pod.Metadata.Name,
        pod.Metadata.Annotations?.ContainsKey(WellKnown.MirrorAnnotation) == true ? [] : ObjectsOf(pod));

    public bool Has(LinkedKind kind, string ns, string name)
    {
        if (Namespace != ns)
        {
            return false;
        }

        if (kind == LinkedKind.Pod)
        {
            return Name == name;
        }

        foreach ((LinkedKind Kind, string Name) entry in Objects)
        {
            if (entry.Kind == kind && entry.Name == name)
            {
                return true;
            }
        }

        return false;
    }

    private static (LinkedKind, string)[] ObjectsOf(Pod pod)
    {
        IEnumerable<string> claims = (pod.Spec.ResourceClaims ?? []).Select(static claim => claim.ResourceClaimName)
            .Concat((pod.Status.ResourceClaimStatuses ?? []).Select(static status => status.ResourceClaimName))
            .Append(pod.Status.ExtendedResourceClaimStatus?.ResourceClaimName).OfType<string>();
        IEnumerable<(LinkedKind, string)> all =
        [
            (LinkedKind.ServiceAccount, pod.Spec.ServiceAccountName),
            .. PodObjects.SecretsOf(pod.Spec).Select(static name => (LinkedKind.Secret, name)),
            .. PodObjects.ConfigMapsOf(pod.Spec).Select(static name => (LinkedKind.ConfigMap, name)),
            .. PodObjects.VolumeClaimsOf(pod).Select(static name => (LinkedKind.VolumeClaim, name)),
            .. claims.Select(static name => (LinkedKind.ResourceClaim, name)),
        ];
        return [.. all.Distinct()];
    }
}
