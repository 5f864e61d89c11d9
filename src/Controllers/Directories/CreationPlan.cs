using System.Text.Json.Nodes;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Directories;

/// <summary>
/// Moves a node's reports of created directories to their volumes, which nodes may not write. There the fact outlives
/// the node's disk and its object, and is in every backup.
/// </summary>
internal static class CreationPlan
{
    /// <param name="volumeOf">By name; null if there is none.</param>
    public static Plan Of(Node node, Func<string, PersistentVolume?> volumeOf)
    {
        List<Write> writes = [];
        JsonObject handled = [];
        foreach (string key in (node.Metadata.Annotations ?? []).Keys
            .Where(static key => key.StartsWith(NodeDirectories.CreationPrefix, StringComparison.Ordinal)))
        {
            if (volumeOf(key[NodeDirectories.CreationPrefix.Length..]) is { } volume
                && RemovalPlan.NodeOf(volume) == node.Metadata.Name
                && volume.Annotation(NodeDirectories.CreatedAnnotation) is null)
            {
                writes.Add(StorageWrites.Change(
                    volume, static copy => copy.Metadata.Annotations![NodeDirectories.CreatedAnnotation] = "true"));
            }
            else
            {
                handled[key] = null;
            }
        }

        writes.AddRange(RemovalPlan.Annotate(node, handled));
        return new Plan { Writes = [.. writes.Select(static write => write.Apart())] };
    }
}
