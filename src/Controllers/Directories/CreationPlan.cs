using System.Text.Json.Nodes;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Directories;

/// <summary>
/// Moves a node's reports of created directories to their volumes, which nodes may not write. There the fact outlives
/// the node's disk and its object, and is in every backup. It also tells the node which of its released directories
/// have a volume again.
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
                && VolumeMatching.NodeOfDirectory(volume) == node.Metadata.Name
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

        RequestReturns(node, volumeOf, handled);
        writes.AddRange(RemovalPlan.Annotate(node, handled));
        return new Plan { Writes = [.. writes.Select(static write => write.Apart())] };
    }

    private static void RequestReturns(Node node, Func<string, PersistentVolume?> volumeOf, JsonObject changes)
    {
        const string Prefix = NodeDirectories.ReturnPrefix;
        HashSet<string> wanted =
        [
            .. from released in ReleasedVolume.ListedBy(node)
               let volume = volumeOf(released.Name)
               where volume is { Metadata.DeletionTimestamp: null }
                   && VolumeMatching.NodeOfDirectory(volume) == node.Metadata.Name
                   && (volume.Status.Phase != "Released" || volume.Spec.PersistentVolumeReclaimPolicy != "Delete")
               select Prefix + released.Name,
        ];
        string[] asked =
            [.. (node.Metadata.Annotations ?? []).Keys.Where(key => key.StartsWith(Prefix, StringComparison.Ordinal))];
        foreach (string over in asked.Except(wanted))
        {
            changes[over] = null;
        }

        foreach (string next in wanted.Except(asked))
        {
            changes[next] = NodeDirectories.Requested;
        }
    }
}
