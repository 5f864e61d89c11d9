using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Attachments;

/// <summary>
/// Lists the attached volumes in a node's status, and detaches those that the node no longer uses (kubernetes,
/// pkg/controller/volume/attachdetach/reconciler/reconciler.go: reconcile).
/// </summary>
/// <remarks>
/// A node mounts a volume only after it has seen a status that has it both in use and attached. So a volume leaves the
/// list first, by a write that fails if the node has changed since, and is detached then.
/// </remarks>
internal static class DetachPlan
{
    /// <summary>How long a node that is not ready may keep a volume that no pod needs.</summary>
    public static readonly TimeSpan UnmountWait = TimeSpan.FromMinutes(6);

    /// <param name="before">The times returned by the last plan for the node.</param>
    /// <returns>The plan, and since when each volume is no longer needed.</returns>
    public static (Plan Plan, Dictionary<string, TimeSpan> Since) Of(
        NodeVolumes volumes, IReadOnlyDictionary<string, TimeSpan> before, Moment now)
    {
        Dictionary<string, TimeSpan> since = new(StringComparer.Ordinal);
        List<string> attached = [];
        List<Write> detaches = [];
        TimeSpan? again = null;
        foreach ((string name, VolumeAttachment attachment) in volumes.Attachments
            .Where(static pair => pair.Value.Metadata.DeletionTimestamp is null)
            .OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            if (!volumes.Needed.Contains(name))
            {
                since[name] = before.GetValueOrDefault(name, now.Elapsed);
                TimeSpan? left = WaitOf(volumes.Node, name) - (now.Elapsed - since[name]);
                if (left <= TimeSpan.Zero)
                {
                    detaches.Add(new Write.Delete(attachment).Apart());
                    continue;
                }

                if (again is null || left < again)
                {
                    again = left;
                }
            }

            if (attachment.Status.Attached)
            {
                attached.Add(name);
            }
        }

        return (new Plan { Writes = [.. List(volumes.Node, attached), .. detaches], RequeueAfter = again }, since);
    }

    /// <summary>How long a volume that no pod needs stays; null for as long as the node has it in use.</summary>
    private static TimeSpan? WaitOf(Node? node, string volume) =>
        node is null ? UnmountWait
        : node.Status.VolumesInUse?.Contains(volume) != true || NodeStates.IsOutOfService(node) ? TimeSpan.Zero
        : NodeStates.IsReady(node) ? null
        : UnmountWait;

    /// <summary>Entries for non-CSI volumes belong to other controllers.</summary>
    private static Write[] List(Node? node, List<string> attached)
    {
        List<AttachedVolume> listed = node?.Status.VolumesAttached ?? [];
        List<AttachedVolume> others =
            listed.FindAll(static volume => !volume.Name.StartsWith(CsiNames.Prefix, StringComparison.Ordinal));
        if (node is null || listed.Except(others).Select(static volume => volume.Name).ToHashSet().SetEquals(attached))
        {
            return [];
        }

        List<AttachedVolume> all = [.. others, .. attached.Select(static name => new AttachedVolume { Name = name })];
        return [StorageWrites.ChangeStatus(node, copy => copy.Status.VolumesAttached = all.Count > 0 ? all : null)];
    }
}
