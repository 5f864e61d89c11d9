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
    internal static void CheckSpec(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults errors)
    {
        CheckWithoutGroups(spec, field, errors);
        CheckGroups(spec, field, errors);
    }

    protected override void Check(PersistentVolumeClaim value, FieldFaults errors) =>
        CheckWithoutGroups(value.Spec, Spec, errors);

    protected override void CheckNew(PersistentVolumeClaim value, FieldFaults errors)
    {
        CheckWhole(value, errors);
        CheckGroups(value.Spec, Spec, errors);
    }

    protected override void CheckChange(PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (before.Spec is { DataSource: null or { ApiGroup: null }, DataSourceRef: null or { ApiGroup: null } })
        {
            CheckGroups(value.Spec, Spec, errors);
        }

        CheckOldClass(value, before, errors);
        PersistentVolumeClaimSpec rest = WithoutChangeable(value, before);
        if (!rest.DeepEquals(before.Spec))
        {
            string difference = Difference.Describe(before.Spec, rest, PersistentVolumeClaimSpec.WriteJson);
            errors.Forbidden(
                Spec,
                "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound "
                    + $"claims\n{difference}");
        }

        Quantity size = SizeOf(value.Spec.Resources.Requests) ?? default;
        if (size < (SizeOf(before.Spec.Resources.Requests) ?? default)
            && size <= (SizeOf(before.Status.Capacity) ?? default))
        {
            errors.Forbidden(
                Spec.Child("resources").Child("requests").Child(Storage),
                "field can not be less than status.capacity");
        }

        if (value.Spec.VolumeMode != before.Spec.VolumeMode)
        {
            errors.Immutable(FieldPath.Of("volumeMode"), value.Spec.VolumeMode);
        }

        if (before.Status.CurrentVolumeAttributesClassName is not null
            && value.Spec.VolumeAttributesClassName != before.Spec.VolumeAttributesClassName)
        {
            CheckAttributes(value.Spec.VolumeAttributesClassName, errors);
        }
    }

    protected override void CheckStatusChange(
        PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults errors)
    {
        foreach ((string name, Quantity amount) in value.Status.Capacity ?? [])
        {
            ResourceRules.CheckBasic(amount, FieldPath.Of("status", "capacity").Key(name), errors);
        }

        ClaimResizeRules.Check(value.Status, errors);
    }

    private static void CheckWithoutGroups(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults errors)
    {
        if (spec.AccessModes is not { Count: > 0 })
        {
            errors.Required(field.Child("accessModes"), "at least 1 access mode is required");
        }

        LabelRules.CheckSelector(spec.Selector, field.Child("selector"), errors);
        AccessModeRules.Check(spec.AccessModes, field, errors);
        FieldPath size = field.Child("resources").Key(Storage);
        if (SizeOf(spec.Resources.Requests) is { } requested)
        {
            ResourceRules.CheckPositive(requested, size, errors);
        }
        else
        {
            errors.Required(size);
        }

        if (!string.IsNullOrEmpty(spec.StorageClassName))
        {
            errors.InvalidIf(
                field.Child("storageClassName"), spec.StorageClassName, Names.FaultsOfSubdomain(spec.StorageClassName));
        }

        if (!string.IsNullOrEmpty(spec.VolumeAttributesClassName))
        {
            errors.InvalidIf(
                field.Child("volumeAttributesClassName"),
                spec.VolumeAttributesClassName,
                Names.FaultsOfSubdomain(spec.VolumeAttributesClassName));
        }

        CheckSources(spec, field, errors);
    }

    private static string? OldClassOf(PersistentVolumeClaim claim) =>
        claim.Metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation);

    /// <summary>The storage class can move from the old annotation to the field, but not change.</summary>
    private static void CheckOldClass(PersistentVolumeClaim value, PersistentVolumeClaim before, FieldFaults errors)
    {
        string? name = OldClassOf(value);
        string? old = OldClassOf(before);
        bool isMoved = name is null && before.Spec.StorageClassName is null && value.Spec.StorageClassName == old;
        if ((name ?? "") != (old ?? "") && !isMoved)
        {
            errors.Immutable(FieldPath.Of("metadata", "annotations").Child(WellKnown.BetaClassAnnotation), name ?? "");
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
        if (before.VolumeName.Length == 0)
        {
            rest.VolumeName = "";
        }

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
    private static void CheckAttributes(string? name, FieldFaults errors)
    {
        if (string.IsNullOrEmpty(name))
        {
            errors.Forbidden(
                Spec.Child("volumeAttributesClassName"),
                $"update to {(name is null ? "nil" : "empty string")} is forbidden when "
                    + "status.currentVolumeAttributesClassName is not nil");
        }
    }

    /// <summary>The source of the volume's initial content. dataSource and dataSourceRef must agree.</summary>
    private static void CheckSources(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults errors)
    {
        TypedLocalObjectReference? source = spec.DataSource;
        TypedObjectReference? reference = spec.DataSourceRef;
        if (source is not null)
        {
            CheckSource(source.ApiGroup, source.Kind, source.Name, field.Child("dataSource"), errors);
        }

        if (reference is not null)
        {
            CheckSource(
                reference.ApiGroup, reference.Kind, reference.Name, field.Child("dataSourceRef"), errors);
        }

        if (!string.IsNullOrEmpty(reference?.Namespace))
        {
            errors.InvalidIf(
                field.Child("dataSourceRef").Child("namespace"),
                reference.Namespace,
                Names.FaultsOfDnsLabel(reference.Namespace));
            if (source is not null)
            {
                errors.Invalid(
                    field, FieldValue.Path, "may not be specified when dataSourceRef.namespace is specified");
            }
        }
        else if (source is not null && reference is not null
            && (source.ApiGroup, source.Kind, source.Name) != (reference.ApiGroup, reference.Kind, reference.Name))
        {
            errors.Invalid(field, FieldValue.Path, "must match dataSourceRef");
        }
    }

    private static void CheckSource(string? group, string kind, string name, FieldPath field, FieldFaults errors)
    {
        if (name.Length == 0)
        {
            errors.Required(field.Child("name"));
        }

        if (kind.Length == 0)
        {
            errors.Required(field.Child("kind"));
        }

        if (string.IsNullOrEmpty(group) && kind != nameof(PersistentVolumeClaim))
        {
            errors.Invalid(
                field, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
        }
    }

    /// <summary>Not for a stored claim that names a group: earlier versions of Kubernetes took any.</summary>
    private static void CheckGroups(PersistentVolumeClaimSpec spec, FieldPath field, FieldFaults errors)
    {
        CheckGroup(spec.DataSource?.ApiGroup, field.Child("dataSource"), errors);
        CheckGroup(spec.DataSourceRef?.ApiGroup, field.Child("dataSourceRef"), errors);
    }

    private static void CheckGroup(string? group, FieldPath field, FieldFaults errors)
    {
        if (!string.IsNullOrEmpty(group))
        {
            errors.InvalidIf(field.Child("apiGroup"), group, Names.FaultsOfSubdomain(group));
        }
    }
}
