using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Attachments;

/// <summary>
/// Creates the VolumeAttachments that attach one volume to the nodes of its pods. A single-node volume waits until its
/// last attachment is gone (kubernetes, pkg/controller/volume/attachdetach/reconciler/reconciler.go:
/// attachDesiredVolumes).
/// </summary>
internal static class AttachPlan
{
    private const string Failed = "FailedAttachVolume";

    /// <summary>After this time, pods get an event that the driver has not answered. The wait continues.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromMinutes(2);

    /// <param name="uses">All of the volume.</param>
    /// <param name="attachments">All of the volume.</param>
    /// <param name="reported">The events already reported, as returned by the last plan for the volume.</param>
    /// <returns>The plan, and the events reported to the waiting pods, by their uids.</returns>
    public static (Plan Plan, Dictionary<string, string> Told) Of(
        IReadOnlyList<VolumeUse> uses,
        IReadOnlyList<VolumeAttachment> attachments,
        IReadOnlyDictionary<string, string> reported,
        Moment now)
    {
        List<Write> writes = [];
        List<PlannedEvent> events = [];
        List<string> holders = [.. attachments.Select(static attachment => attachment.Spec.NodeName)];
        TimeSpan? again = null;
        // The pod that has waited longest comes first.
        foreach (VolumeUse use in uses.OrderBy(static use => use.Pod.Metadata.CreationTimestamp)
            .ThenBy(static use => use.Node, StringComparer.Ordinal))
        {
            if (attachments.FirstOrDefault(attachment => attachment.Spec.NodeName == use.Node) is { } attachment)
            {
                TimeSpan left = attachment.Status.Attached ? TimeSpan.Zero
                    : WarningDelay - now.Since(attachment.Metadata.CreationTimestamp ?? now);
                if (left > TimeSpan.Zero && (again is null || left < again))
                {
                    again = left;
                }

                events.AddRange(ProgressOf(use, attachment, isLate: left <= TimeSpan.Zero));
            }
            else if (holders.Contains(use.Node))
            {
                // This plan already creates the attachment.
            }
            else if (holders.Count == 0 || IsForManyNodes(use.Volume))
            {
                holders.Add(use.Node);
                writes.Add(new Write.Create(AttachmentFor(use))
                {
                    Group = use.Node,
                    Refused = Failure(use, PlannedEvent.Detail),
                });
            }
            else
            {
                events.Add(Conflict(use, [.. uses.Where(use => holders.Contains(use.Node))]));
            }
        }

        PlannedEvent[] all = [.. events.DistinctBy(static report => report.Subject.Metadata.Uid)];
        PlannedEvent[] unreported =
            Array.FindAll(
                all, planned => reported.GetValueOrDefault(planned.Subject.Metadata.Uid) != planned.Message);
        return (
            new Plan { Writes = writes, Events = unreported, RequeueAfter = again },
            all.ToDictionary(
                static planned => planned.Subject.Metadata.Uid, static planned => planned.Message));
    }

    private static bool IsForManyNodes(PersistentVolume volume) =>
        volume.Spec.AccessModes?.Exists(static mode => mode is "ReadWriteMany" or "ReadOnlyMany") != false;

    private static VolumeAttachment AttachmentFor(VolumeUse use) => new()
    {
        Metadata = { Name = use.AttachmentName },
        Spec =
        {
            Attacher = use.Volume.Spec.Csi!.Driver,
            NodeName = use.Node,
            Source = { PersistentVolumeName = use.Volume.Metadata.Name },
        },
    };

    /// <summary>Running pods have already had their event, possibly from an earlier controller.</summary>
    private static PlannedEvent[] ProgressOf(VolumeUse use, VolumeAttachment attachment, bool isLate) =>
        attachment switch
        {
            _ when use.Pod.Status.Phase == "Running" => [],
            { Metadata.DeletionTimestamp: not null } => [Failure(use, "volume attachment is being deleted")],
            { Status.Attached: true } =>
            [
                PlannedEvent.Normal(
                    use.Pod,
                    "SuccessfulAttachVolume",
                    $"AttachVolume.Attach succeeded for volume \"{use.Volume.Metadata.Name}\" "),
            ],
            { Status.AttachError: { } error } => [Failure(use, error.Message)],
            _ when isLate =>
            [
                Failure(use, $"timed out waiting for external-attacher of {attachment.Spec.Attacher} CSI driver to "
                    + $"attach volume {use.Volume.Spec.Csi!.VolumeHandle}"),
            ],
            _ => [],
        };

    private static PlannedEvent Failure(VolumeUse use, string why) => PlannedEvent.Warning(
        use.Pod, Failed, $"AttachVolume.Attach failed for volume \"{use.Volume.Metadata.Name}\" : {why}");

    /// <summary>Does not reveal the names of pods in other namespaces to this pod's owner.</summary>
    private static PlannedEvent Conflict(VolumeUse use, VolumeUse[] others)
    {
        string[] near =
        [
            .. others.Where(other => other.Pod.Metadata.Namespace == use.Pod.Metadata.Namespace)
                .Select(static use => use.Pod.Metadata.Name).Order(StringComparer.Ordinal),
        ];
        int far = others.Length - near.Length;
        string[] users =
        [
            .. near.Length > 0 ? [$"pod(s) {string.Join(", ", near)}"] : Array.Empty<string>(),
            .. far > 0 ? [$"{far} pod(s) in different namespaces"] : Array.Empty<string>(),
        ];
        string why = users.Length > 0 ? $"Volume is already used by {string.Join(" and ", users)}"
            : "Volume is already exclusively attached to one node and can't be attached to another";
        return PlannedEvent.Warning(
            use.Pod, Failed, $"Multi-Attach error for volume \"{use.Volume.Metadata.Name}\" {why}");
    }
}
