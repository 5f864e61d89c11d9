using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Machines.Status;

/// <summary>A claim, and the node whose directory has its data.</summary>
/// <param name="Claim">As NAMESPACE/NAME.</param>
internal sealed record BoundDirectory(string Claim, string Node)
{
    /// <summary>Null unless the volume is a node's directory, and bound.</summary>
    public static BoundDirectory? Of(PersistentVolume volume) =>
        volume is { Status.Phase: "Bound", Spec.ClaimRef: { } claim }
        && VolumeMatching.NodeOfDirectory(volume) is { } node
            ? new BoundDirectory($"{claim.Namespace}/{claim.Name}", node)
            : null;
}
