using System.Text.Json.Nodes;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Directories;

/// <summary>
/// Deletes a node's released volumes once their data is removed. The removal request stays in a node annotation until
/// the node responds, however long it is offline, and is withdrawn if the volume is wanted again.
/// </summary>
internal static class RemovalPlan
{
    /// <summary>Keeps a volume that was deleted before its claim until its data is gone.</summary>
    public const string Finalizer = NodeDirectories.Provisioner;

    /// <summary>Limits pending requests, because every watcher of nodes receives them all.</summary>
    public const int RequestsMax = 64;

    /// <summary>Volume names, each with the state of its removal.</summary>
    public static Dictionary<string, string> RequestsOf(Node node) => (node.Metadata.Annotations ?? [])
        .Where(static pair => pair.Key.StartsWith(NodeDirectories.RemovalPrefix, StringComparison.Ordinal))
        .ToDictionary(static pair => pair.Key[NodeDirectories.RemovalPrefix.Length..], static pair => pair.Value);

    /// <param name="node">Null if the node does not exist.</param>
    /// <param name="volumes">The volumes with a directory on the node.</param>
    /// <param name="claimOf">What has the name that a volume refers to; null if nothing has.</param>
    /// <param name="retention">How long the node shall keep the data of a volume that is deleted.</param>
    public static Plan Of(
        string name,
        Node? node,
        IReadOnlyList<PersistentVolume> volumes,
        Func<ObjectReference, PersistentVolumeClaim?> claimOf,
        TimeSpan retention = default)
    {
        PersistentVolume[] due = [.. volumes.Where(volume => IsDue(volume, claimOf))];
        Write[] kept = [.. volumes.Where(KeepsData).SelectMany(Release)];
        if (node is null)
        {
            return AwaitNode(name, due, kept);
        }

        Dictionary<string, string> requests = RequestsOf(node);
        IEnumerable<Write> ended = due
            .Where(volume => requests.GetValueOrDefault(volume.Metadata.Name) == NodeDirectories.Done)
            .SelectMany(static volume => volume.Metadata.DeletionTimestamp is null
                ? [new Write.Delete(volume) { IsOfThisVersion = true }]
                : Release(volume));
        return new Plan { Writes = [.. Apart([.. RequestRemoval(node, requests, due, retention), .. kept, .. ended])] };
    }

    /// <summary>Nothing if there are no changes. A null value removes its annotation.</summary>
    public static Write[] Annotate(Node node, JsonObject changes) => changes.Count == 0 ? []
        : [new Write.Patch(node, $$"""{"metadata":{"annotations":{{changes.ToJsonString()}} } }""")];

    /// <summary>
    /// Whether to delete the directory. The claim is checked too, because the phase still says Released just after a
    /// rebinding.
    /// </summary>
    private static bool IsDue(PersistentVolume volume, Func<ObjectReference, PersistentVolumeClaim?> claimOf) =>
        volume is { Status.Phase: "Released", Spec.PersistentVolumeReclaimPolicy: "Delete" }
        && volume.Spec.ClaimRef is { Uid.Length: > 0 } named
        && (claimOf(named) is not { } claim || claim.Metadata.Uid != named.Uid
            || (claim.Spec.VolumeName.Length > 0 && claim.Spec.VolumeName != volume.Metadata.Name));

    /// <summary>A policy that refuses the write to one object must not keep the node's other volumes.</summary>
    private static IEnumerable<Write> Apart(Write[] writes) => writes.Select(static write => write.Apart());

    private static bool KeepsData(PersistentVolume volume) =>
        volume.Spec.PersistentVolumeReclaimPolicy != "Delete" || volume.Spec.ClaimRef is not { Uid.Length: > 0 };

    private static Write[] Release(PersistentVolume volume) =>
        volume.Metadata.DeletionTimestamp is not null && volume.HasFinalizer(Finalizer)
            ? [StorageWrites.RemoveFinalizer(volume, Finalizer)]
            : [];

    /// <summary>The node may register again. By deleting the volume, a user confirms that it will not.</summary>
    private static Plan AwaitNode(string name, PersistentVolume[] due, Write[] kept)
    {
        string why = $"node {name} has the data and does not exist: the volume goes when the node is back, or at once "
            + "if you delete it, which leaves the data";
        Write[] givenUp = [.. due.SelectMany(Release)];
        Write[] absent = givenUp.Length == 0 ? [] : [new Write.ConfirmAbsence(new Node { Metadata = { Name = name } })];
        return new Plan
        {
            Writes = [.. absent, .. Apart([.. kept, .. givenUp])],
            Events =
            [
                .. due.Where(static volume => volume.Metadata.DeletionTimestamp is null)
                    .Select(volume => PlannedEvent.Warning(volume, "VolumeFailedDelete", why)),
            ],
            RequeueAfter = due.Length > 0 ? StorageWrites.EventInterval : null,
        };
    }

    private static Write[] RequestRemoval(
        Node node, Dictionary<string, string> requests, PersistentVolume[] due, TimeSpan retention)
    {
        HashSet<string> wanted = [.. due.Select(static volume => volume.Metadata.Name)];
        JsonObject changes = [];
        foreach (string over in requests.Keys.Where(request => !wanted.Contains(request)))
        {
            changes[NodeDirectories.RemovalPrefix + over] = null;
        }

        foreach (string next in wanted.Where(item => !requests.ContainsKey(item)).Order(StringComparer.Ordinal)
            .Take(RequestsMax - (requests.Count - changes.Count)))
        {
            changes[NodeDirectories.RemovalPrefix + next] = NodeDirectories.Requested;
        }

        void Set(string key, string? value)
        {
            if (value != node.Annotation(key))
            {
                changes[key] = value;
            }
        }

        foreach ((string key, JsonNode? request) in changes.ToArray())
        {
            string name = key[NodeDirectories.RemovalPrefix.Length..];
            PersistentVolume? volume = request is null ? null : due.First(item => item.Metadata.Name == name);
            Set(NodeDirectories.FormerPathPrefix + name, volume is null ? null : FormerPathOf(node, volume));
            Set(NodeDirectories.KeepPrefix + name, volume is null ? null : DescribeKeeping(volume, retention));
        }

        return Annotate(node, changes);
    }

    /// <summary>Null if the data is to go at once.</summary>
    private static string? DescribeKeeping(PersistentVolume volume, TimeSpan retention)
    {
        ObjectReference claim = volume.Spec.ClaimRef!;
        return retention > TimeSpan.Zero
            ? $"{(long)Math.Ceiling(retention.TotalSeconds)} {claim.Namespace}/{claim.Name}"
            : null;
    }

    /// <summary>Null unless the node has got another data directory since, as by a restore.</summary>
    private static string? FormerPathOf(Node node, PersistentVolume volume) =>
        (volume.Spec.Local?.Path ?? volume.Spec.HostPath?.Path) is { } path
        && Path.GetFileName(path) == volume.Metadata.Name
        && path != DirectoryRoot.Of(node)?.PathOf(volume.Metadata.Name) ? path : null;
}
