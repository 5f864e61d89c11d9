using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateNamespace, ValidateNamespaceStatusUpdate.</summary>
internal sealed class NamespaceRules : RulesOf<Namespace>
{
    /// <summary>Applies to the finalize subresource too.</summary>
    public static void CheckFinalizer(string finalizer, FieldPath field, FieldFaults errors)
    {
        errors.InvalidIf(field, finalizer, Names.FaultsOfQualifiedName(finalizer));
        ObjectMetaRules.CheckStandardFinalizer(finalizer, field, errors);
    }

    protected override void Check(Namespace value, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("spec", "finalizers");
        foreach (string finalizer in value.Spec.Finalizers ?? [])
        {
            CheckFinalizer(finalizer, field, errors);
        }
    }

    protected override void CheckStatusChange(Namespace value, Namespace before, FieldFaults errors)
    {
        bool isTerminating = value.Metadata.DeletionTimestamp is not null;
        string expected = isTerminating ? "Terminating" : "Active";
        if (value.Status.Phase != expected)
        {
            errors.Invalid(
                FieldPath.Of("status", "Phase"),
                value.Status.Phase,
                $"may only be '{expected}' if `deletionTimestamp` is {(isTerminating ? "not " : "")}empty");
        }
    }
}
