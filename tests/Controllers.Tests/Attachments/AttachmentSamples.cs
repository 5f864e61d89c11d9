using Keelson.Controllers.Attachments;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Attachments;

/// <summary>Objects around one volume, "disk".</summary>
internal static class AttachmentSamples
{
    public const string Name = "kubernetes.io/csi/hold.example^7";

    public static PersistentVolume Volume(string mode = "ReadWriteOnce") => new()
    {
        Metadata = { Name = "disk" },
        Spec =
        {
            AccessModes = [mode],
            Capacity = new() { ["storage"] = Quantity.Parse("1Gi") },
            Csi = new CSIPersistentVolumeSource { Driver = "hold.example", VolumeHandle = "7" },
            ClaimRef = new ObjectReference { Namespace = "default", Name = "data", Uid = "uid-data" },
        },
    };

    public static Pod PodOn(string node, string name, string space = "default")
    {
        Pod pod = Samples.Pod(name);
        (pod.Metadata.Namespace, pod.Spec.NodeName, pod.Status) = (space, node, new PodStatus { Phase = "Pending" });
        pod.Spec.Containers = Samples.Template().Spec.Containers;
        pod.Spec.Volumes = [new Volume { Name = "v", PersistentVolumeClaim = new() { ClaimName = "data" } }];
        return pod;
    }

    public static Node Node(string name, bool isReady = true) => new()
    {
        Metadata =
        {
            Name = name,
            Annotations = new() { ["volumes.kubernetes.io/controller-managed-attach-detach"] = "true" },
        },
        Status = { Conditions = [new NodeCondition { Type = "Ready", Status = isReady ? "True" : "Unknown" }] },
    };

    /// <param name="state">"asked", "late", "refused", "attached" or "leaving".</param>
    public static VolumeAttachment Attachment(string node, string state) => new()
    {
        Metadata =
        {
            Name = VolumeUse.AttachmentOf(Name, node),
            CreationTimestamp = Samples.Now.AddSeconds(state == "late" ? -120 : -20),
            DeletionTimestamp = state == "leaving" ? Samples.Now : null,
        },
        Spec = { Attacher = "hold.example", NodeName = node },
        Status =
        {
            Attached = state is "attached" or "leaving",
            AttachError = state == "refused" ? new VolumeError { Message = "no slot" } : null,
        },
    };
}
