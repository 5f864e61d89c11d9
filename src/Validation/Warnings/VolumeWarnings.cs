using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Warnings;

/// <summary>
/// Warnings about removed volume types and fractional sizes (kubernetes, pkg/api/persistentvolume/util.go,
/// pkg/api/persistentvolumeclaim/util.go, pkg/api/pod/warnings.go).
/// </summary>
internal static class VolumeWarnings
{
    private const string OldClass = WellKnown.BetaClassAnnotation;
    private const string OldOptions = "volume.beta.kubernetes.io/mount-options";
    private const string Photon = "deprecated in v1.11, non-functional in v1.16+";
    private const string ScaleIO = "deprecated in v1.16, non-functional in v1.22+";
    private const string Removed25 = "deprecated in v1.22, non-functional in v1.25+";
    private const string Removed26 = "deprecated in v1.25, non-functional in v1.26+";
    private const string Removed31 = "deprecated in v1.28, non-functional in v1.31+";
    private const string UseClassName = "deprecated since v1.8; use \"storageClassName\" attribute instead";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Annotations = FieldPath.Of("metadata", "annotations");

    public static IEnumerable<string> Of(PersistentVolume volume)
    {
        PersistentVolumeSpec spec = volume.Spec;
        Dictionary<string, string> annotations = volume.Metadata.Annotations ?? [];
        List<NodeSelectorTerm> terms = spec.NodeAffinity?.Required?.NodeSelectorTerms ?? [];
        FieldPath field = Spec.Child("nodeAffinity").Child("required").Child("nodeSelectorTerms");
        return
        [
            .. Format(
                [
                    (Annotations.Key(OldClass), annotations.ContainsKey(OldClass), UseClassName),
                    (Annotations.Key(OldOptions), annotations.ContainsKey(OldOptions),
                        "deprecated since v1.31; use \"mountOptions\" attribute instead"),
                    (Spec.Child("persistentVolumeReclaimPolicy"), spec.PersistentVolumeReclaimPolicy == "Recycle",
                        "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic "
                            + "provisioning."),
                ]),
            .. terms.SelectMany((term, index) => NodeLabelWarnings.Of(term, false, field.At(index))),
            .. Format(
                [
                    (Spec.Child("cephfs"), spec.Cephfs is not null, Removed31),
                    (Spec.Child("photonPersistentDisk"), spec.PhotonPersistentDisk is not null, Photon),
                    (Spec.Child("scaleIO"), spec.ScaleIO is not null, ScaleIO),
                    (Spec.Child("storageOS"), spec.Storageos is not null, Removed25),
                    (Spec.Child("glusterfs"), spec.Glusterfs is not null, Removed26),
                    (Spec.Child("rbd"), spec.Rbd is not null, Removed31),
                ]),
        ];
    }

    public static IEnumerable<string> Of(PersistentVolumeClaim claim) =>
    [
        .. Format(
            [(Annotations.Key(OldClass), claim.Metadata.Annotations?.ContainsKey(OldClass) == true, UseClassName)]),
        .. Of(claim.Spec, Spec),
    ];

    public static IEnumerable<string> Of(PersistentVolumeClaimSpec spec, FieldPath field) =>
    [
        .. OfAmount(spec.Resources.Requests, "storage", field.Child("resources").Child("requests")),
        .. OfAmount(spec.Resources.Limits, "storage", field.Child("resources").Child("limits")),
    ];

    /// <summary>A volume of a pod.</summary>
    public static IEnumerable<string> Of(Volume volume, FieldPath field) =>
    [
        .. Format(
            [
                (field.Child("photonPersistentDisk"), volume.PhotonPersistentDisk is not null, Photon),
                (field.Child("gitRepo"), volume.GitRepo is not null,
                    "deprecated in v1.11, and disabled by default in v1.33+"),
                (field.Child("scaleIO"), volume.ScaleIO is not null, ScaleIO),
                (field.Child("flocker"), volume.Flocker is not null, Removed25),
                (field.Child("storageOS"), volume.Storageos is not null, Removed25),
                (field.Child("quobyte"), volume.Quobyte is not null, Removed25),
                (field.Child("glusterfs"), volume.Glusterfs is not null, Removed26),
            ]),
        .. volume.Ephemeral?.VolumeClaimTemplate is { } template
            ? Of(template.Spec, field.Child("ephemeral").Child("volumeClaimTemplate").Child("spec"))
            : [],
        .. Format(
            [
                (field.Child("cephfs"), volume.Cephfs is not null, Removed31),
                (field.Child("rbd"), volume.Rbd is not null, Removed31),
            ]),
    ];

    /// <summary>"100m" is a tenth of a byte; the user probably meant megabytes.</summary>
    public static IEnumerable<string> OfAmount(Dictionary<string, Quantity>? amounts, string name, FieldPath field)
    {
        if (amounts is not null && amounts.TryGetValue(name, out Quantity amount) && !amount.IsWhole)
        {
            yield return $"{field.Key(name)}: fractional byte value {GoStrings.Quote(amount.ToString())} is invalid, "
                + "must be an integer";
        }
    }

    private static IEnumerable<string> Format(IEnumerable<(FieldPath Field, bool IsThere, string Text)> warnings) =>
        warnings.Where(static warning => warning.IsThere).Select(static entry => $"{entry.Field}: {entry.Text}");
}
