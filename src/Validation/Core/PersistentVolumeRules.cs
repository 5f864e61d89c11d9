using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidatePersistentVolume, ValidatePersistentVolumeUpdate.</summary>
internal sealed class PersistentVolumeRules : RulesOf<PersistentVolume>
{
    private const string Storage = "storage";
    private const string MountOptions = "volume.beta.kubernetes.io/mount-options";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <summary>The volume in a VolumeAttachment.</summary>
    public static void CheckInline(PersistentVolumeSpec spec, FieldPath field, FieldFaults errors)
    {
        const string Context = "in the context of inline volumes";
        const string Unset = "may not be specified";
        int start = errors.Count;
        (string Name, bool IsWrong, string Detail)[] limits =
        [
            ("claimRef", spec.ClaimRef is not null, Unset),
            ("capacity", spec.Capacity is { Count: > 0 }, Unset),
            ("persistentVolumeReclaimPolicy", spec.PersistentVolumeReclaimPolicy is not ("" or "Retain"),
                "may only be Retain"),
            ("nodeAffinity", spec.NodeAffinity is not null, Unset),
            ("storageClassName", spec.StorageClassName.Length > 0, Unset),
            ("volumeMode", spec.VolumeMode is not (null or "Filesystem"),
                "may not specify volumeMode other than Filesystem"),
        ];
        foreach ((string name, _, string detail) in limits.Where(static limit => limit.IsWrong))
        {
            errors.Forbidden(field.Child(name), $"{detail} {Context}");
        }

        if (spec.Csi is null)
        {
            errors.Required(field.Child("csi"), $"has to be specified {Context}");
        }

        AccessModeRules.Check(spec.AccessModes, field, errors);
        PersistentVolumeSpec rest = PersistentSourceRules.OnlySource(spec);
        PersistentSourceRules.Check(rest, "", field, errors);
        CheckRecycling(spec, field, errors);
        rest.AccessModes = spec.AccessModes;
        errors.Overlap(start, () => rest.CheckFields(field, errors));
    }

    protected override void Check(PersistentVolume value, FieldFaults errors)
    {
        PersistentVolumeSpec spec = value.Spec;
        if (spec.AccessModes is not { Count: > 0 })
        {
            errors.Required(Spec.Child("accessModes"));
        }

        AccessModeRules.Check(spec.AccessModes, Spec, errors);
        CheckCapacity(spec.Capacity, errors);
        if (spec.NodeAffinity is { Required: null })
        {
            errors.Required(Spec.Child("nodeAffinity").Child("required"), "must specify required node constraints");
        }
        else if (spec.NodeAffinity is { } affinity)
        {
            NodeSelectorRules.Check(affinity.Required!, Spec.Child("nodeAffinity").Child("required"), errors);
        }

        PersistentSourceRules.Check(spec, value.Metadata.Name, Spec, errors);
        CheckRecycling(spec, Spec, errors);
        CheckClasses(spec, errors);
        if (value.Metadata.Annotations?.ContainsKey(MountOptions) == true && !SupportsMountOptions(spec))
        {
            errors.Forbidden(
                FieldPath.Of("metadata", "annotations").Child(MountOptions),
                "may not specify mount options for this volume type");
        }
    }

    protected override void CheckChange(PersistentVolume value, PersistentVolume before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        PersistentVolumeSpec source = PersistentSourceRules.OnlySource(value.Spec);
        PersistentVolumeSpec sourceBefore = PersistentSourceRules.OnlySource(before.Spec);
        if (source.Csi is not null && sourceBefore.Csi is { ControllerExpandSecretRef: null })
        {
            source.Csi.ControllerExpandSecretRef = null;
        }

        if (!source.DeepEquals(sourceBefore))
        {
            string difference = Difference.Describe(sourceBefore, source, PersistentVolumeSpec.WriteJson);
            errors.Forbidden(
                Spec.Child("persistentvolumesource"),
                $"spec.persistentvolumesource is immutable after creation\n{difference}");
        }

        if (value.Spec.VolumeMode != before.Spec.VolumeMode)
        {
            errors.Immutable(FieldPath.Of("volumeMode"), value.Spec.VolumeMode);
        }

        if (before.Spec.NodeAffinity is { } affinity && !IsSameOrRenamed(value.Spec.NodeAffinity, affinity))
        {
            errors.Invalid(
                FieldPath.Of("nodeAffinity"),
                FieldValue.Of(value.Spec.NodeAffinity, VolumeNodeAffinity.WriteJson),
                "field is immutable, except for updating from beta label to GA");
        }

        CheckAttributes(value.Spec.VolumeAttributesClassName, before.Spec.VolumeAttributesClassName, errors);
    }

    /// <summary>A beta label may be replaced by its successor, so that a volume outlives the label on nodes.</summary>
    private static bool IsSameOrRenamed(VolumeNodeAffinity? value, VolumeNodeAffinity before)
    {
        VolumeNodeAffinity renamed = before.Clone();
        foreach ((NodeSelectorRequirement old, NodeSelectorRequirement next) in LabelsOf(renamed).Zip(LabelsOf(value)))
        {
            if (next.Key == SuccessorOf(old.Key))
            {
                old.Key = next.Key;
            }
        }

        return value?.DeepEquals(renamed) == true;
    }

    private static IEnumerable<NodeSelectorRequirement> LabelsOf(VolumeNodeAffinity? affinity) =>
        (affinity?.Required?.NodeSelectorTerms ?? []).SelectMany(static term => term.MatchExpressions ?? []);

    /// <summary>Empty if there is none, so an emptied key gets only its own error, as upstream.</summary>
    private static string SuccessorOf(string label) => label switch
    {
        WellKnown.BetaZoneLabel => WellKnown.ZoneLabel,
        WellKnown.BetaRegionLabel => WellKnown.RegionLabel,
        WellKnown.BetaOSLabel => WellKnown.OSLabel,
        WellKnown.BetaArchLabel => WellKnown.ArchLabel,
        "beta.kubernetes.io/instance-type" => "node.kubernetes.io/instance-type",
        _ => "",
    };

    private static void CheckRecycling(PersistentVolumeSpec spec, FieldPath field, FieldFaults errors)
    {
        if (spec is { HostPath: { } directory, PersistentVolumeReclaimPolicy: "Recycle" } && IsRoot(directory.Path))
        {
            errors.Forbidden(
                field.Child("persistentVolumeReclaimPolicy"), "may not be 'recycle' for a hostPath mount of '/'");
        }
    }

    private static bool IsRoot(string path) =>
        path.StartsWith('/') && path.Split('/').Aggregate(0, static (depth, part) => part switch
        {
            "" or "." => depth,
            ".." => Math.Max(depth - 1, 0),
            _ => depth + 1,
        }) == 0;

    private static void CheckAttributes(string? name, string? before, FieldFaults errors)
    {
        if (name is null && before is not null)
        {
            errors.Forbidden(
                Spec.Child("volumeAttributesClassName"), "update from non-nil value to nil is forbidden");
        }
    }

    private static void CheckCapacity(Dictionary<string, Quantity>? capacity, FieldFaults errors)
    {
        FieldPath field = Spec.Child("capacity");
        if (capacity is not { Count: > 0 })
        {
            errors.Required(field);
        }

        if (capacity?.Count != 1 || !capacity.ContainsKey(Storage))
        {
            errors.NotSupported(field, FieldValue.FromAmounts(capacity), Storage);
        }

        foreach ((string name, Quantity amount) in capacity ?? [])
        {
            ResourceRules.CheckBasic(amount, field.Key(name), errors);
            ResourceRules.CheckPositive(amount, field.Key(name), errors);
        }
    }

    private static void CheckClasses(PersistentVolumeSpec spec, FieldFaults errors)
    {
        if (spec.StorageClassName.Length > 0)
        {
            errors.InvalidIf(
                Spec.Child("storageClassName"), spec.StorageClassName, Names.FaultsOfSubdomain(spec.StorageClassName));
        }

        if (spec.VolumeAttributesClassName is not { } name)
        {
            return;
        }

        FieldPath field = Spec.Child("volumeAttributesClassName");
        if (name.Length == 0)
        {
            errors.Required(field, "an empty string is disallowed");
        }
        else
        {
            errors.InvalidIf(field, name, Names.FaultsOfSubdomain(name));
        }

        if (spec.Csi is null)
        {
            errors.Required(Spec.Child("csi"), "has to be specified when using volumeAttributesClassName");
        }
    }

    /// <summary>
    /// Whether mount options are supported, according to the old annotation; kubernetes,
    /// pkg/volume/validation/pv_validation.go: checkMountOption.
    /// </summary>
    private static bool SupportsMountOptions(PersistentVolumeSpec spec)
    {
        object?[] sources =
        [
            spec.GcePersistentDisk, spec.AwsElasticBlockStore, spec.Glusterfs, spec.Nfs, spec.Rbd, spec.Quobyte,
            spec.Iscsi, spec.Cinder, spec.Cephfs, spec.AzureFile, spec.VsphereVolume, spec.AzureDisk,
            spec.PhotonPersistentDisk,
        ];
        return Array.Exists(sources, static source => source is not null);
    }
}
