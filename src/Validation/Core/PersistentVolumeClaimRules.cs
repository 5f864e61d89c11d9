using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// kubernetes, pkg/apis/core/validation: ValidatePersistentVolumeClaim, ValidatePersistentVolumeClaimUpdate.
/// </summary>
internal sealed class PersistentVolumeClaimRules : RulesOf<PersistentVolumeClaim>
{
    private const string Storage = "storage";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <summary>Also used for ephemeral volumes of pods.</summary>
    internal static void CheckSpec(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults faults)
    {
        if (spec.AccessModes is not { Count: > 0 })
        {
            faults.Required(field.Child("accessModes"), "at least 1 access mode is required");
        }

        LabelRules.CheckSelector(spec.Selector, field.Child("selector"), faults);
        AccessModeRules.Check(spec.AccessModes, field, faults);
        FieldPath size = field.Child("resources").Key(Storage);
        if (SizeOf(spec.Resources.Requests) is { } requested)
        {
            ResourceRules.CheckPositive(requested, size, faults);
        }
        else
        {
            faults.Required(size);
        }

        if (!string.IsNullOrEmpty(spec.StorageClassName))
        {
            faults.InvalidIf(
                field.Child("storageClassName"), spec.StorageClassName, Names.FaultsOfSubdomain(spec.StorageClassName));
        }

        if (!string.IsNullOrEmpty(spec.VolumeAttributesClassName))
        {
            faults.InvalidIf(
                field.Child("volumeAttributesClassName"),
                spec.VolumeAttributesClassName,
                Names.FaultsOfSubdomain(spec.VolumeAttributesClassName));
        }

        CheckSources(spec, field, faults);
    }

    protected override void Check(PersistentVolumeClaim value, FieldFaults faults) =>
        CheckSpec(value.Spec, Spec, faults);

    protected override void CheckChange(PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults faults)
    {
        CheckWholeTwice(value, faults);
        CheckOldClass(value, before, faults);
        PersistentVolumeClaimSpec rest = WithoutChangeable(value, before);
        if (!rest.DeepEquals(before.Spec))
        {
            string difference = Difference.Describe(before.Spec, rest, PersistentVolumeClaimSpec.WriteJson);
            faults.Forbidden(
                Spec,
                "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound "
                    + $"claims\n{difference}");
        }

        Quantity size = SizeOf(value.Spec.Resources.Requests) ?? default;
        if (size < (SizeOf(before.Spec.Resources.Requests) ?? default)
            && size <= (SizeOf(before.Status.Capacity) ?? default))
        {
            faults.Forbidden(
                Spec.Child("resources").Child("requests").Child(Storage),
                "field can not be less than status.capacity");
        }

        if (value.Spec.VolumeMode != before.Spec.VolumeMode)
        {
            faults.Immutable(FieldPath.Of("volumeMode"), value.Spec.VolumeMode);
        }

        if (before.Status.CurrentVolumeAttributesClassName is not null
            && value.Spec.VolumeAttributesClassName != before.Spec.VolumeAttributesClassName)
        {
            CheckAttributes(value.Spec.VolumeAttributesClassName, faults);
        }
    }

    protected override void CheckStatusChange(
        PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults faults)
    {
        foreach ((string name, Quantity amount) in value.Status.Capacity ?? [])
        {
            ResourceRules.CheckBasic(amount, FieldPath.Of("status", "capacity").Key(name), faults);
        }

        ClaimResizeRules.Check(value.Status, faults);
    }

    private static string? OldClassOf(PersistentVolumeClaim claim) =>
        claim.Metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation);

    /// <summary>The storage class can move from the old annotation to the field, but not change.</summary>
    private static void CheckOldClass(PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults faults)
    {
        string? name = OldClassOf(value);
        string? old = OldClassOf(before);
        bool isMoved = name is null && before.Spec.StorageClassName is null && value.Spec.StorageClassName == old;
        if (name != old && !isMoved)
        {
            faults.Immutable(FieldPath.Of("metadata", "annotations").Child(WellKnown.BetaClassAnnotation), name ?? "");
        }
    }

    private static Quantity? SizeOf(Dictionary<string, Quantity>? amounts) =>
        amounts is not null && amounts.TryGetValue(Storage, out Quantity size) ? size : null;

    /// <summary>
    /// Allowed changes: set the volume and an unset storage class once; for bound claims the size and the attributes
    /// class.
    /// </summary>
    private static PersistentVolumeClaimSpec WithoutChangeable(
        PersistentVolumeClaim value, PersistentVolumeClaim claimBefore)
    {
        PersistentVolumeClaimSpec before = claimBefore.Spec;
        PersistentVolumeClaimSpec rest = value.Spec.Clone();
        rest.VolumeName = before.VolumeName.Length == 0 ? "" : rest.VolumeName;
        if (before.StorageClassName is null
            && (OldClassOf(claimBefore) is not { } old || old == rest.StorageClassName))
        {
            rest.StorageClassName = null;
        }

        if (value.Status.Phase != "Bound")
        {
            return rest;
        }

        if (rest.Resources.Requests is { } requests && SizeOf(before.Resources.Requests) is { } size)
        {
            requests[Storage] = size;
        }

        rest.VolumeAttributesClassName = before.VolumeAttributesClassName;
        return rest;
    }

    /// <summary>The attributes class can change, but not be removed.</summary>
    private static void CheckAttributes(string? name, FieldFaults faults)
    {
        if (string.IsNullOrEmpty(name))
        {
            faults.Forbidden(
                Spec.Child("volumeAttributesClassName"),
                $"update to {(name is null ? "nil" : "empty string")} is forbidden when "
                    + "status.currentVolumeAttributesClassName is not nil");
        }
    }

    /// <summary>The source of the volume's initial content. dataSource and dataSourceRef must agree.</summary>
    private static void CheckSources(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults faults)
    {
        TypedLocalObjectReference? source = spec.DataSource;
        TypedObjectReference? reference = spec.DataSourceRef;
        if (source is not null)
        {
            CheckSource(source.ApiGroup, source.Kind, source.Name, field.Child("dataSource"), faults);
        }

        if (reference is not null)
        {
            CheckSource(
                reference.ApiGroup, reference.Kind, reference.Name, field.Child("dataSourceRef"), faults);
        }

        if (!string.IsNullOrEmpty(reference?.Namespace))
        {
            faults.InvalidIf(
                field.Child("dataSourceRef").Child("namespace"),
                reference.Namespace,
                Names.FaultsOfDnsLabel(reference.Namespace));
            if (source is not null)
            {
                faults.Invalid(
                    field, FieldValue.Path, "may not be specified when dataSourceRef.namespace is specified");
            }
        }
        else if (source is not null && reference is not null
            && (source.ApiGroup, source.Kind, source.Name) != (reference.ApiGroup, reference.Kind, reference.Name))
        {
            faults.Invalid(field, FieldValue.Path, "must match dataSourceRef");
        }
    }

    private static void CheckSource(string? group, string kind, string name, FieldPath field, FieldFaults faults)
    {
        if (name.Length == 0)
        {
            faults.Required(field.Child("name"));
        }

        if (kind.Length == 0)
        {
            faults.Required(field.Child("kind"));
        }

        if (string.IsNullOrEmpty(group) && kind != nameof(PersistentVolumeClaim))
        {
            faults.Invalid(
                field, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
        }
        else if (!string.IsNullOrEmpty(group))
        {
            faults.InvalidIf(field.Child("apiGroup"), group, Names.FaultsOfSubdomain(group));
        }
    }
}
