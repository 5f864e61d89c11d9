using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateValidatingAdmissionPolicyBinding.</summary>
internal sealed class PolicyBindingRules : RulesOf<ValidatingAdmissionPolicyBinding>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(ValidatingAdmissionPolicyBinding value, FieldFaults errors)
    {
        ValidatingAdmissionPolicyBindingSpec spec = value.Spec;
        CheckShared(spec.PolicyName, spec.ParamRef, spec.MatchResources, errors);
        CheckActions(spec.ValidationActions ?? [], Spec.Child("validationActions"), errors);
    }

    /// <summary>The fields that the bindings of mutating policies have too.</summary>
    public static void CheckShared(string policy, ParamRef? reference, MatchResources? match, FieldFaults errors)
    {
        if (errors.Require(Spec.Child("policyName"), policy))
        {
            errors.InvalidIf(Spec.Child("policyName"), policy, Names.FaultsOfSubdomain(policy));
        }

        if (reference is not null)
        {
            CheckReference(reference, Spec.Child("paramRef"), errors);
        }

        if (match is not null)
        {
            MatchRules.Check(match, Spec.Child("matchResources"), errors);
        }
    }

    private static void CheckReference(ParamRef reference, FieldPath field, FieldFaults errors)
    {
        const string Exclusive = "name and selector are mutually exclusive";
        bool hasBoth = reference is { Name.Length: > 0, Selector: not null };
        errors.InvalidIf(field.Child("name"), reference.Name, Names.FaultsOfPathSegment(reference.Name));
        if (hasBoth)
        {
            errors.Forbidden(field.Child("name"), Exclusive);
        }

        LabelRules.CheckSelector(reference.Selector, field.Child("selector"), errors);
        if (hasBoth)
        {
            errors.Forbidden(field.Child("selector"), Exclusive);
        }
        else if (reference is { Name: "", Selector: null })
        {
            errors.Required(field, "one of name or selector must be specified");
        }

        FieldPath action = field.Child("parameterNotFoundAction");
        if (reference.ParameterNotFoundAction is null or "")
        {
            errors.Required(action);
        }
        else
        {
            MatchRules.CheckChoice(reference.ParameterNotFoundAction, action, errors, "Deny", "Allow");
        }
    }

    private static void CheckActions(List<string> actions, FieldPath field, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach ((int index, string action) in actions.Index())
        {
            MatchRules.CheckChoice(action, field.At(index), errors, "Audit", "Deny", "Warn");
            if (!seen.Add(action))
            {
                errors.Duplicate(field.At(index), action);
            }
        }

        if (seen.Contains("Deny") && seen.Contains("Warn"))
        {
            errors.Invalid(
                field,
                actions,
                "must not contain both Deny and Warn (repeating the same validation failure information in the API "
                + "response and headers serves no purpose)");
        }

        if (actions.Count == 0)
        {
            errors.Required(field, "at least one validation action is required");
        }
    }
}
