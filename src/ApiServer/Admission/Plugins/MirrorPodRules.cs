using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Which pods a node may create: the mirrors of its static pods. They must not give the node rights to other objects
/// (kubernetes, plugin/pkg/admission/noderestriction/admission.go: admitPodCreate).
/// </summary>
internal static class MirrorPodRules
{
    /// <summary>Null if the node may create the pod.</summary>
    public static string? Validate(string node, Pod pod) =>
        pod.Metadata.Annotations?.ContainsKey(WellKnown.MirrorAnnotation) != true
            ? $"pod does not have \"{WellKnown.MirrorAnnotation}\" annotation, "
                + $"node \"{node}\" can only create mirror pods"
        : pod.Spec.NodeName != node
            ? $"node \"{node}\" can only create pods with spec.nodeName set to itself"
        : ValidateOwner(node, pod.Metadata.OwnerReferences ?? [])
            ?? (PodObjects.FirstResourceOf(pod) is { Length: > 0 } resource
                ? $"node \"{node}\" can not create pods that reference {resource}"
                : ValidateProjections(pod));

    /// <summary>A source of a disabled feature, such as a trust bundle, has been emptied by now.</summary>
    private static string? ValidateProjections(Pod pod) =>
        pod.Spec.Volumes?.Find(static volume => volume.Projected?.Sources?.Exists(IsUnknown) == true) is { } volume
            ? $"error checking mirror pod for API references: unknown source for projected volume \"{volume.Name}\""
            : null;

    private static bool IsUnknown(VolumeProjection source) => source.DownwardAPI is null;

    private static string? ValidateOwner(string node, List<OwnerReference> owners)
    {
        string only = $"node \"{node}\" can only create pods with";
        return owners switch
        {
            [var owner] => owner is not { ApiVersion: "v1", Kind: "Node" } || owner.Name != node
                    ? $"{only} an owner reference set to itself"
                : owner.Controller != true ? $"{only} a controller owner reference set to itself"
                : owner.BlockOwnerDeletion == true
                    ? $"node \"{node}\" must not set blockOwnerDeletion on an owner reference"
                : null,
            [] => $"{only} an owner reference set to itself",
            _ => $"{only} a single owner reference set to itself",
        };
    }
}
