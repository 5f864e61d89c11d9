using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Directories;

/// <summary>The deleted volumes whose data a node still has. A node may write anything into that annotation.</summary>
internal static class ReleasedList
{
    public static IEnumerable<(string Volume, ObjectKey Claim)> Of(Node node)
    {
        foreach (string line in node.Annotation(NodeDirectories.ReleasedAnnotation)?.Split('\n') ?? [])
        {
            if (line.Split(' ', '/') is [var volume, var space, var claim])
            {
                yield return (volume, new ObjectKey(space, claim));
            }
        }
    }

    /// <summary>A claim gets only the data of a claim with its own namespace and name.</summary>
    public static bool HasDataOf(Node node, PersistentVolumeClaim claim) =>
        Of(node).Contains((claim.Spec.VolumeName, ObjectKey.Of(claim)));
}
