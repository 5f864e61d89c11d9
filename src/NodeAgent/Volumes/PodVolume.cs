using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>A volume of a pod, with the objects that it is made of.</summary>
/// <param name="Source">As the pod's spec has it.</param>
/// <param name="Inputs">What the pod's volumes show of the API.</param>
internal sealed record PodVolume(Pod Pod, Volume Source, PodFolder Folder, PodInputs Inputs)
{
    /// <summary>Null for a volume that the pod's spec describes itself.</summary>
    public PersistentVolumeClaim? Claim { get; init; }

    /// <summary>What the claim is bound to.</summary>
    public PersistentVolume? Persistent { get; init; }

    /// <summary>Containers of the pod run.</summary>
    public bool IsInUse { get; init; }

    /// <summary>
    /// The persistent volume's name, since a pod may list it twice; otherwise the name in the pod's spec.
    /// </summary>
    public string Name => Persistent?.Metadata.Name ?? Source.Name;

    /// <summary>Null for a volume without a claim.</summary>
    public string? ClaimName => ClaimNameOf(Source);

    /// <summary>A claim is mounted once for a pod, so it is writable if any of its listings is.</summary>
    public bool IsReadOnly => Listings.All(static volume => volume.PersistentVolumeClaim?.ReadOnly == true);

    /// <summary>Some container's mounts in the volume shall appear on the machine.</summary>
    public bool IsBidirectional => ContainerRules.AllOf(Pod.Spec)
        .SelectMany(static container => container.VolumeMounts ?? [])
        .Any(mount => mount.MountPropagation == "Bidirectional" && Listings.Any(volume => volume.Name == mount.Name));

    /// <summary>Containers get a device, not files.</summary>
    public bool IsBlock => Persistent?.Spec.VolumeMode == "Block";

    public IReadOnlyList<string> MountOptions => Persistent?.Spec.MountOptions ?? [];

    private IEnumerable<Volume> Listings =>
        ClaimName is { } claim ? Pod.Spec.Volumes!.Where(volume => ClaimNameOf(volume) == claim) : [Source];

    /// <inheritdoc cref="ClaimName"/>
    public static string? ClaimNameOf(Pod pod, Volume source) =>
        source.Ephemeral is null ? source.PersistentVolumeClaim?.ClaimName : $"{pod.Metadata.Name}-{source.Name}";

    /// <summary>Where a type mounts it.</summary>
    /// <param name="type">The name of the type's folder, which has a tilde as no name of a volume does.</param>
    public string MountPathIn(string type) => PathSegment.Of(Name).In(Folder.VolumeOf(type));

    private string? ClaimNameOf(Volume source) => ClaimNameOf(Pod, source);
}
