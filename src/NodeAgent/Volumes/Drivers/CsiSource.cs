using System.Security.Cryptography;
using System.Text;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.Objects.StorageV1;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// A CSI volume of a pod, inline or persistent, and what its driver is told of it (kubernetes,
/// pkg/volume/csi/csi_mounter.go and csi_block.go).
/// </summary>
/// <param name="Settings">Null for a driver that has no CSIDriver object.</param>
internal sealed record CsiSource(PodVolume Volume, CSIDriverSpec? Settings)
{
    public const string TokensKey = $"{Keys}serviceAccount.tokens";

    private const string Keys = "csi.storage.k8s.io/";

    /// <summary>An inline volume is written as a persistent one, with a handle that only this pod has.</summary>
    public CSIPersistentVolumeSource Spec { get; } = Volume.Persistent?.Spec.Csi ?? OfInline(Volume);

    public bool IsInline => Volume.Persistent is null;

    public bool IsReadOnly => Volume.IsReadOnly || Spec.ReadOnly;

    public CsiRecord Record => new(Volume.Folder, Volume.Name, Spec.Driver, Spec.VolumeHandle)
    {
        IsBlock = Volume.IsBlock,
        IsAttached = !IsInline && Settings?.AttachRequired != false,
    };

    private string Mode => IsInline ? "Ephemeral" : "Persistent";

    /// <summary>Why the driver cannot have such a volume; null if it can.</summary>
    public string? Error =>
        (Settings?.VolumeLifecycleModes ?? ["Persistent"]) is var modes && modes.Contains(Mode) ? null
        : $"volume mode \"{Mode}\" not supported by driver {Spec.Driver} "
            + (Settings is null ? "(no CSIDriver object)" : $"(only supports [\"{string.Join("\" \"", modes)}\"])");

    /// <summary>Whether the node, rather than the driver, applies the pod's fsGroup.</summary>
    public bool NeedsGroup(IReadOnlySet<NodeCall> capabilities) =>
        !Volume.IsBlock && !IsReadOnly && !capabilities.Contains(NodeCall.VolumeMountGroup)
        && Settings?.FsGroupPolicy switch
        {
            "None" => false,
            "File" => true,
            _ => Spec.FsType.Length > 0 && (Volume.Persistent?.Spec.AccessModes ?? ["ReadWriteOnce"])
                .Exists(static mode => mode is "ReadWriteOnce" or "ReadWriteOncePod"),
        };

    public VolumeCapability CapabilityOf(IReadOnlySet<NodeCall> capabilities)
    {
        var capability = new VolumeCapability { AccessMode = new AccessMode { Mode = WritersOf(capabilities) } };
        if (Volume.IsBlock)
        {
            capability.Block = new NoFields();
            return capability;
        }

        capability.Mount = new MountVolume { FsType = Spec.FsType, MountFlags = { Volume.MountOptions } };
        if (capabilities.Contains(NodeCall.VolumeMountGroup) && Volume.Pod.Spec.SecurityContext?.FsGroup is { } group)
        {
            capability.Mount.VolumeMountGroup = group.ToString(CultureInfo.InvariantCulture);
        }

        return capability;
    }

    /// <summary>The volume's attributes, and over them what the driver wants to know of the pod.</summary>
    public Dictionary<string, string> MakeContext()
    {
        Dictionary<string, string> context = new(Spec.VolumeAttributes ?? []);
        if (Settings?.PodInfoOnMount == true)
        {
            Pod pod = Volume.Pod;
            context[$"{Keys}pod.name"] = pod.Metadata.Name;
            context[$"{Keys}pod.namespace"] = pod.Metadata.Namespace;
            context[$"{Keys}pod.uid"] = pod.Metadata.Uid;
            context[$"{Keys}serviceAccount.name"] = pod.Spec.ServiceAccountName;
            context[$"{Keys}ephemeral"] = IsInline ? "true" : "false";
        }

        return context;
    }

    private static CSIPersistentVolumeSource OfInline(PodVolume volume)
    {
        CSIVolumeSource source = volume.Source.Csi!;
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(volume.Pod.Metadata.Uid + volume.Name));
        return new CSIPersistentVolumeSource
        {
            Driver = source.Driver,
            VolumeHandle = $"csi-{Convert.ToHexStringLower(hash)}",
            ReadOnly = source.ReadOnly == true,
            FsType = source.FsType ?? "",
            VolumeAttributes = source.VolumeAttributes,
            NodePublishSecretRef = source.NodePublishSecretRef is not { } secret ? null
                : new SecretReference { Namespace = volume.Pod.Metadata.Namespace, Name = secret.Name },
        };
    }

    private WriterMode WritersOf(IReadOnlySet<NodeCall> capabilities) =>
        Volume.Persistent?.Spec.AccessModes?.FirstOrDefault() switch
        {
            "ReadOnlyMany" => WriterMode.MultiNodeReaderOnly,
            "ReadWriteMany" => WriterMode.MultiNodeMultiWriter,
            _ when !capabilities.Contains(NodeCall.SingleNodeMultiWriter) => WriterMode.SingleNodeWriter,
            "ReadWriteOncePod" => WriterMode.SingleNodeSingleWriter,
            _ => WriterMode.SingleNodeMultiWriter,
        };
}
