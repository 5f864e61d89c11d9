using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateMutatingAdmissionPolicy.</summary>
internal sealed class MutatingPolicyRules : RulesOf<MutatingAdmissionPolicy>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <summary>A deletion has no object that could be changed.</summary>
    public static void RefuseDeletions(MatchResources? match, FieldPath field, FieldFaults errors)
    {
        foreach ((int index, NamedRuleWithOperations rule) in (match?.ResourceRules ?? []).Index())
        {
            if (rule.Operations?.IndexOf("DELETE") is >= 0 and var at)
            {
                FieldPath path = field.Child("resourceRules").At(index).Child("operations").At(at);
                errors.NotSupported(path, "DELETE", "*", "CONNECT", "CREATE", "UPDATE");
            }
        }
    }

    protected override void Check(MutatingAdmissionPolicy value, FieldFaults errors)
    {
        MutatingAdmissionPolicySpec spec = value.Spec;
        var compiler = AdmissionCompiler.ForStored(spec.ParamKind is not null);
        MatchRules.CheckChoice(spec.FailurePolicy, Spec.Child("failurePolicy"), errors, "Fail", "Ignore");
        if (spec.ParamKind is { } kind)
        {
            AdmissionPolicyRules.CheckKind(kind, Spec.Child("paramKind"), errors);
        }

        AdmissionPolicyRules.CheckConstraints(spec.MatchConstraints, Spec.Child("matchConstraints"), errors);
        RefuseDeletions(spec.MatchConstraints, Spec.Child("matchConstraints"), errors);
        MatchRules.Check(spec.MatchConditions ?? [], compiler, Spec.Child("matchConditions"), errors);
        compiler.HasVariables = spec.Variables is { Count: > 0 };
        foreach ((int index, Variable variable) in (spec.Variables ?? []).Index())
        {
            AdmissionPolicyRules.CheckVariable(variable, compiler, Spec.Child("variables").At(index), errors);
        }

        if (spec.Mutations is null or [])
        {
            errors.Required(Spec.Child("mutations"), "mutations must contain at least one item");
        }

        foreach ((int index, Mutation mutation) in (spec.Mutations ?? []).Index())
        {
            CheckMutation(mutation, compiler, Spec.Child("mutations").At(index), errors);
        }

        errors.RequireOneOf(Spec.Child("reinvocationPolicy"), spec.ReinvocationPolicy, "IfNeeded", "Never");
    }

    private static void CheckMutation(
        Mutation mutation, AdmissionCompiler compiler, FieldPath field, FieldFaults errors)
    {
        errors.RequireOneOf(field.Child("patchType"), mutation.PatchType, "ApplyConfiguration", "JSONPatch");
        (string Name, string? Source, ExpressionUse Use)[] forms =
        [
            ("applyConfiguration", mutation.ApplyConfiguration?.Expression, ExpressionUse.ApplyConfiguration),
            ("jsonPatch", mutation.JsonPatch?.Expression, ExpressionUse.JsonPatch),
        ];
        if (mutation.PatchType is not ("ApplyConfiguration" or "JSONPatch"))
        {
            return;
        }

        var (chosen, other) = mutation.PatchType == "JSONPatch" ? (forms[1], forms[0]) : (forms[0], forms[1]);
        FieldPath expression = field.Child(chosen.Name).Child("expression");
        if (chosen.Source?.Trim() is not { } source)
        {
            errors.Required(field.Child(chosen.Name), $"must be specified when patchType is {mutation.PatchType}");
        }
        else if (errors.Require(expression, source))
        {
            compiler.Compile(source, chosen.Use).Report(expression, errors);
        }

        if (other.Source is not null)
        {
            errors.Invalid(
                field.Child(other.Name),
                $"{{{other.Name}}}",
                $"must not be specified when patchType is {mutation.PatchType}");
        }
    }
}
