using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Admission;

/// <summary>
/// CRI has no way to ask whether a runtime mounts images, and one that cannot would start the container without them.
/// The versions are those of the runtimes' release notes.
/// </summary>
internal static class ImageVolumeSupport
{
    /// <returns>Null if the runtime can give the pod its image volumes.</returns>
    public static Rejection? FindRejection(Pod pod, RuntimeVersion runtime)
    {
        if (pod.Spec.Volumes?.Find(static volume => volume.Image is not null) is not { } first)
        {
            return null;
        }

        bool hasSubPath = ContainerRules.AllOf(pod.Spec).SelectMany(static container => container.VolumeMounts ?? [])
            .Any(mount => mount is not { SubPath: "", SubPathExpr: "" }
                && pod.Spec.Volumes.Exists(volume => volume.Name == mount.Name && volume.Image is not null));
        Version needed = runtime.Name switch
        {
            "containerd" => new(2, hasSubPath ? 2 : 1),
            "cri-o" => new(1, hasSubPath ? 33 : 31),
            _ => new(),
        };
        return Version.TryParse(string.Join('.', runtime.Version.TrimStart('v').Split('.').Take(2)), out Version? found)
            && found < needed
            ? new Rejection(
                "ImageVolumeNotSupported",
                $"the image volume \"{first.Name}\" needs {runtime.Name} {needed} or later, and this node has "
                + $"{runtime.Version}")
            : null;
    }
}
