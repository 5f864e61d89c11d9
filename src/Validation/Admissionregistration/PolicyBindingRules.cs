using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateValidatingAdmissionPolicyBinding.</summary>
internal sealed class PolicyBindingRules : RulesOf<ValidatingAdmissionPolicyBinding>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(ValidatingAdmissionPolicyBinding value, FieldFaults faults)
    {
        ValidatingAdmissionPolicyBindingSpec spec = value.Spec;
        if (spec.PolicyName.Length == 0)
        {
            faults.Required(Spec.Child("policyName"));
        }
        else
        {
            faults.InvalidIf(Spec.Child("policyName"), spec.PolicyName, Names.FaultsOfSubdomain(spec.PolicyName));
        }

        if (spec.ParamRef is { } reference)
        {
            CheckReference(reference, Spec.Child("paramRef"), faults);
        }

        if (spec.MatchResources is { } match)
        {
            MatchRules.Check(match, Spec.Child("matchResources"), faults);
        }

        CheckActions(spec.ValidationActions ?? [], Spec.Child("validationActions"), faults);
    }

    private static void CheckReference(ParamRef reference, FieldPath field, FieldFaults faults)
    {
        const string Exclusive = "name and selector are mutually exclusive";
        bool hasBoth = reference is { Name.Length: > 0, Selector: not null };
        faults.InvalidIf(field.Child("name"), reference.Name, Names.FaultsOfPathSegment(reference.Name));
        if (hasBoth)
        {
            faults.Forbidden(field.Child("name"), Exclusive);
        }

        LabelRules.CheckSelector(reference.Selector, field.Child("selector"), faults);
        if (hasBoth)
        {
            faults.Forbidden(field.Child("selector"), Exclusive);
        }
        else if (reference is { Name: "", Selector: null })
        {
            faults.Required(field, "one of name or selector must be specified");
        }

        FieldPath action = field.Child("parameterNotFoundAction");
        if (reference.ParameterNotFoundAction is null or "")
        {
            faults.Required(action);
        }
        else
        {
            MatchRules.CheckChoice(reference.ParameterNotFoundAction, action, faults, "Deny", "Allow");
        }
    }

    private static void CheckActions(List<string> actions, FieldPath field, FieldFaults faults)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach ((int index, string action) in actions.Index())
        {
            MatchRules.CheckChoice(action, field.At(index), faults, "Audit", "Deny", "Warn");
            if (!seen.Add(action))
            {
                faults.Duplicate(field.At(index), action);
            }
        }

        if (seen.Contains("Deny") && seen.Contains("Warn"))
        {
            faults.Invalid(
                field,
                actions,
                "must not contain both Deny and Warn (repeating the same validation failure information in the API "
                + "response and headers serves no purpose)");
        }

        if (actions.Count == 0)
        {
            faults.Required(field, "at least one validation action is required");
        }
    }
}
