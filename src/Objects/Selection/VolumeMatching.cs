using System.Diagnostics.CodeAnalysis;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Objects.Selection;

/// <summary>
/// Which volume suits which claim, as the binder and the scheduler must both see it (component-helpers,
/// storage/volume).
/// </summary>
internal static class VolumeMatching
{
    /// <summary>On a claim: the binder has checked that it and its volume name each other.</summary>
    public const string CompletedAnnotation = "pv.kubernetes.io/bind-completed";

    /// <summary>On either: its counterpart was not chosen by a user.</summary>
    public const string ByControllerAnnotation = "pv.kubernetes.io/bound-by-controller";

    /// <summary>On a claim: where its first pod will run, so that a provisioner may begin.</summary>
    public const string SelectedNodeAnnotation = "volume.kubernetes.io/selected-node";

    /// <summary>On a volume: who has made it, and will delete it.</summary>
    public const string ProvisionedByAnnotation = "pv.kubernetes.io/provisioned-by";

    /// <summary>On a class: "true" if claims that name none get it.</summary>
    public const string DefaultClassAnnotation = "storageclass.kubernetes.io/is-default-class";

    private const string OldDefaultClassAnnotation = "storageclass.beta.kubernetes.io/is-default-class";

    /// <summary>Empty if the claim wants a volume without a class; null if it leaves that to the default.</summary>
    public static string? ClassOf(PersistentVolumeClaim claim) =>
        claim.Metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation) ?? claim.Spec.StorageClassName;

    public static string ClassOf(PersistentVolume volume) =>
        volume.Metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation) ?? volume.Spec.StorageClassName;

    /// <summary>
    /// Of several the newest counts (kubernetes, pkg/volume/util/storageclass.go), but the built-in one only if there
    /// is no other.
    /// </summary>
    public static StorageClass? DefaultOf(IEnumerable<StorageClass> classes) => classes
        .Where(static storageClass => storageClass.Metadata.Annotations?.GetValueOrDefault(DefaultClassAnnotation)
            == "true"
            || storageClass.Metadata.Annotations?.GetValueOrDefault(OldDefaultClassAnnotation) == "true")
        .OrderBy(static storageClass =>
            storageClass is { Metadata.Name: NodeDirectories.ClassName, Provisioner: NodeDirectories.Provisioner })
        .ThenByDescending(static storageClass => storageClass.Metadata.CreationTimestamp)
        .ThenBy(static storageClass => storageClass.Metadata.Name, StringComparer.Ordinal)
        .FirstOrDefault();

    /// <summary>Whether the claims of a class are bound only once a pod that uses them has a node.</summary>
    internal static bool AwaitsPod([NotNullWhen(true)] StorageClass? storageClass) =>
        storageClass?.VolumeBindingMode == "WaitForFirstConsumer";

    /// <summary>Whether the class may make volumes for a node.</summary>
    public static bool Allows(StorageClass storageClass, Node node) =>
        storageClass.AllowedTopologies is not { Count: > 0 } terms
        || terms.Exists(term => term.MatchLabelExpressions is { Count: > 0 } labels && labels.TrueForAll(
            label => node.Metadata.Labels?.GetValueOrDefault(label.Key) is { } value
                && label.Values?.Contains(value) == true));

    /// <summary>The node that has the directory of a built-in provisioner's volume; null for other volumes.</summary>
    public static string? NodeOfDirectory(PersistentVolume volume) =>
        volume.Metadata.Annotations?.GetValueOrDefault(ProvisionedByAnnotation) == NodeDirectories.Provisioner
            ? volume.Metadata.Annotations.GetValueOrDefault(SelectedNodeAnnotation)
            : null;

    public static Quantity RequestOf(PersistentVolumeClaim claim) =>
        claim.Spec.Resources.Requests?.GetValueOrDefault("storage") ?? default;

    public static Quantity CapacityOf(PersistentVolume volume) =>
        volume.Spec.Capacity?.GetValueOrDefault("storage") ?? default;

    public static bool IsBound(PersistentVolumeClaim claim) =>
        claim.Spec.VolumeName.Length > 0 && claim.Metadata.Annotations?.ContainsKey(CompletedAnnotation) == true;

    /// <summary>The volume names the claim, and not an earlier one of its name.</summary>
    public static bool IsReservedFor(PersistentVolume volume, PersistentVolumeClaim claim) =>
        volume.Spec.ClaimRef is { } named
        && named.Name == claim.Metadata.Name && named.Namespace == claim.Metadata.Namespace
        && (named.Uid.Length == 0 || named.Uid == claim.Metadata.Uid);

    /// <summary>The claim may take the volume: one that is reserved for it, or a free one that it asks for.</summary>
    public static bool Suits(PersistentVolume volume, PersistentVolumeClaim claim) =>
        (volume.Spec.ClaimRef is not null ? IsReservedFor(volume, claim) : IsCandidate(volume, claim))
        && volume.Metadata.DeletionTimestamp is null && Fits(volume, claim);

    /// <summary>The volume is large enough, and can be used in the ways that the claim asks for.</summary>
    internal static bool Fits(PersistentVolume volume, PersistentVolumeClaim claim) =>
        CapacityOf(volume) >= RequestOf(claim)
        && (volume.Spec.VolumeMode ?? "Filesystem") == (claim.Spec.VolumeMode ?? "Filesystem")
        && (volume.Spec.VolumeAttributesClassName ?? "") == (claim.Spec.VolumeAttributesClassName ?? "")
        && (claim.Spec.AccessModes ?? []).TrueForAll(mode => volume.Spec.AccessModes?.Contains(mode) == true);

    /// <summary>A copy of the volume that names the claim with its uid: the first half of a binding.</summary>
    public static PersistentVolume Reserve(PersistentVolume volume, PersistentVolumeClaim claim)
    {
        PersistentVolume copy = volume.Clone();
        if (!IsReservedFor(volume, claim))
        {
            (copy.Metadata.Annotations ??= []).TryAdd(ByControllerAnnotation, "yes");
        }

        copy.Spec.ClaimRef = new ObjectReference
        {
            ApiVersion = claim.Kind.ApiVersion,
            Kind = claim.Kind.Name,
            Namespace = claim.Metadata.Namespace,
            Name = claim.Metadata.Name,
            Uid = claim.Metadata.Uid,
            ResourceVersion = claim.Metadata.ResourceVersion,
        };
        return copy;
    }

    /// <summary>Why a claim cannot be an ephemeral volume of the pod; null if it was made for it.</summary>
    public static string? FaultOfEphemeral(Pod pod, PersistentVolumeClaim claim) =>
        claim.Metadata.OwnerReferences?.Exists(reference => reference.Controller == true
            && reference.Uid == pod.Metadata.Uid) == true
            ? null
            : $"PVC {claim.Metadata.Namespace}/{claim.Metadata.Name} was not created for pod "
                + $"{pod.Metadata.Namespace}/{pod.Metadata.Name} (pod is not owner)";

    private static bool IsCandidate(PersistentVolume volume, PersistentVolumeClaim claim) =>
        volume.Status.Phase == "Available" && ClassOf(volume) == (ClassOf(claim) ?? "")
        && (claim.Spec.Selector is null || LabelSelectors.Matches(claim.Spec.Selector, volume.Metadata.Labels));
}
