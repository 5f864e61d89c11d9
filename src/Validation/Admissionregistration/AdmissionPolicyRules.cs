using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.AdmissionregistrationV1;
using PolicyValidation = Keelson.Objects.AdmissionregistrationV1.Validation;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateValidatingAdmissionPolicy.</summary>
internal sealed partial class AdmissionPolicyRules : RulesOf<ValidatingAdmissionPolicy>
{
    private const int AnnotationsMax = 20;
    private const int AnnotationBytesMax = 5 * 1024;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    private static readonly string[] Reserved =
    [
        "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if", "import",
        "let", "loop", "package", "namespace", "return", "var", "void", "while",
    ];

    protected override void Check(ValidatingAdmissionPolicy value, FieldFaults faults) => Check(value, [], faults);

    protected override void CheckChange(
        ValidatingAdmissionPolicy value, ValidatingAdmissionPolicy before, FieldFaults faults)
    {
        ValidatingAdmissionPolicySpec old = before.Spec;
        int start = faults.Count;
        Check(
            value,
            [
                .. (old.MatchConditions ?? []).Select(static one => one.Expression.Trim()),
                .. (old.Variables ?? []).Select(static one => one.Expression),
                .. (old.Validations ?? []).SelectMany(static one => new[] { one.Expression, one.MessageExpression }),
                .. (old.AuditAnnotations ?? []).Select(static one => one.ValueExpression),
            ],
            faults);
        CheckRest(value, start, faults);
    }

    protected override void CheckStatusChange(
        ValidatingAdmissionPolicy value, ValidatingAdmissionPolicy before, FieldFaults faults)
    {
        FieldPath field = FieldPath.Of("status", "typeChecking").Child("expressionWarnings");
        foreach ((int index, ExpressionWarning found) in (value.Status.TypeChecking?.ExpressionWarnings ?? []).Index())
        {
            IsGiven(found.Warning, field.At(index).Child("warning"), "", faults);
            IsGiven(found.FieldRef, field.At(index).Child("fieldRef"), "", faults);
        }

        ConditionRules.Check(value.Status.Conditions ?? [], FieldPath.Of("status", "conditions"), faults);
    }

    private static void Check(ValidatingAdmissionPolicy value, HashSet<string> stored, FieldFaults faults)
    {
        ValidatingAdmissionPolicySpec spec = value.Spec;
        var compiler = new AdmissionCompiler(spec.ParamKind is not null, stored.Contains);
        MatchRules.CheckChoice(spec.FailurePolicy, Spec.Child("failurePolicy"), faults, "Fail", "Ignore");
        if (spec.ParamKind is { } kind)
        {
            CheckKind(kind, Spec.Child("paramKind"), faults);
        }

        CheckConstraints(spec.MatchConstraints, Spec.Child("matchConstraints"), faults);
        MatchRules.Check(spec.MatchConditions ?? [], compiler, Spec.Child("matchConditions"), faults);
        compiler.HasVariables = spec.Variables is { Count: > 0 };
        foreach ((int index, Variable variable) in (spec.Variables ?? []).Index())
        {
            CheckVariable(variable, compiler, Spec.Child("variables").At(index), faults);
        }

        if (spec is { Validations: null or [], AuditAnnotations: null or [] })
        {
            const string Needed = "validations or auditAnnotations must contain at least one item";
            faults.Required(Spec.Child("validations"), Needed);
            faults.Required(Spec.Child("auditAnnotations"), Needed);
        }

        foreach ((int index, PolicyValidation rule) in (spec.Validations ?? []).Index())
        {
            CheckValidation(rule, compiler, Spec.Child("validations").At(index), faults);
        }

        CheckAnnotations(spec.AuditAnnotations ?? [], value.Metadata.Name, compiler, faults);
    }

    private static bool IsGiven(string text, FieldPath field, string detail, FieldFaults faults)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            faults.Required(field, detail);
            return false;
        }

        return true;
    }

    private static void CheckKind(ParamKind kind, FieldPath field, FieldFaults faults)
    {
        void Refuse(string name, string value, IReadOnlyList<string> found, string before = "") =>
            faults.InvalidIf(field.Child(name), value, found.Count == 0 ? null : before + string.Join(',', found));
        string[] parts = kind.ApiVersion.Split('/');
        if (parts.Length > 2)
        {
            Refuse("apiVersion", kind.ApiVersion, [$"unexpected GroupVersion string: {kind.ApiVersion}"]);
        }
        else if (IsGiven(kind.ApiVersion, field.Child("apiVersion"), "", faults))
        {
            Refuse("apiVersion", parts[0], parts is [not "", _] ? Names.FaultsOfSubdomain(parts[0]) : []);
            Refuse("apiVersion", kind.ApiVersion, parts[^1].Length == 0 ? ["version must be specified"] : []);
            Refuse("apiVersion", parts[^1], parts[^1].Length == 0 ? [] : Names.FaultsOfDns1035Label(parts[^1]));
        }

        if (IsGiven(kind.Kind, field.Child("kind"), "", faults))
        {
            IReadOnlyList<string> found = Names.FaultsOfDns1035Label(kind.Kind.ToLowerInvariant());
            Refuse("kind", kind.Kind, found, "may have mixed case, but should otherwise match: ");
        }
    }

    private static void CheckConstraints(MatchResources? match, FieldPath field, FieldFaults faults)
    {
        if (match is null)
        {
            faults.Required(field);
            return;
        }

        MatchRules.Check(match, field, faults);
        if (match.ResourceRules is null or [])
        {
            faults.Required(field.Child("resourceRules"));
        }
    }

    private static void CheckVariable(
        Variable variable, AdmissionCompiler compiler, FieldPath field, FieldFaults faults)
    {
        if (IsGiven(variable.Name, field.Child("name"), "name is not specified", faults)
            && (!Identifier().IsMatch(variable.Name) || Reserved.Contains(variable.Name)))
        {
            faults.Invalid(field.Child("name"), variable.Name, "must be a valid CEL identifier");
        }

        if (IsGiven(variable.Expression, field.Child("expression"), "expression is not specified", faults))
        {
            compiler.Declare(variable.Name, variable.Expression).Report(field.Child("expression"), faults);
        }
    }

    private static void CheckValidation(
        PolicyValidation rule, AdmissionCompiler compiler, FieldPath field, FieldFaults faults)
    {
        const string Blank = "must be non-empty if specified";
        if (IsGiven(rule.Expression, field.Child("expression"), "expression is not specified", faults))
        {
            compiler.Compile(rule.Expression, ExpressionUse.Condition).Report(field.Child("expression"), faults);
        }

        FieldPath composed = field.Child("messageExpression");
        if (!string.IsNullOrWhiteSpace(rule.MessageExpression))
        {
            compiler.Compile(rule.MessageExpression, ExpressionUse.Message).Report(composed, faults);
        }
        else if (rule.MessageExpression.Length > 0)
        {
            faults.Invalid(composed, rule.MessageExpression, Blank);
        }

        string message = rule.Message.Trim();
        faults.InvalidIf(
            field.Child("message"),
            rule.Message,
            message.Length == 0 && rule.Message.Length > 0 ? Blank
            : message.AsSpan().ContainsAny('\n', '\r') ? "must not contain line breaks"
            : null);
        MatchRules.CheckChoice(
            rule.Reason, field.Child("reason"), faults, "Forbidden", "Invalid", "RequestEntityTooLarge");
    }

    private static void CheckAnnotations(
        List<AuditAnnotation> all, string policy, AdmissionCompiler compiler, FieldFaults faults)
    {
        FieldPath field = Spec.Child("auditAnnotations");
        if (all.Count > AnnotationsMax)
        {
            faults.Invalid(field, all.Count, $"must not have more than {AnnotationsMax} auditAnnotations");
        }

        HashSet<string> keys = new(StringComparer.Ordinal);
        foreach ((int index, AuditAnnotation annotation) in all.Index())
        {
            (FieldPath key, FieldPath value) = (field.At(index).Child("key"), field.At(index).Child("valueExpression"));
            string name = $"{policy}/{annotation.Key}";
            faults.InvalidIf(key, name, Names.FaultsOfQualifiedName(name));
            if (Encoding.UTF8.GetByteCount(annotation.ValueExpression.Trim()) > AnnotationBytesMax)
            {
                faults.Required(value, $"must not exceed {AnnotationBytesMax} bytes in length");
            }
            else if (IsGiven(annotation.ValueExpression, value, "valueExpression is not specified", faults))
            {
                compiler.Compile(annotation.ValueExpression, ExpressionUse.Annotation).Report(value, faults);
            }

            if (!keys.Add(annotation.Key))
            {
                faults.Duplicate(key, annotation.Key);
            }
        }
    }

    [GeneratedRegex(@"\A[_a-zA-Z][_a-zA-Z0-9]*\z")]
    private static partial Regex Identifier();
}
