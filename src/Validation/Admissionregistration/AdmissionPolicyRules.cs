using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.Custom;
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

    protected override void Check(ValidatingAdmissionPolicy value, FieldFaults errors) => Check(value, [], errors);

    protected override void CheckChange(
        ValidatingAdmissionPolicy value, ValidatingAdmissionPolicy before, FieldFaults errors)
    {
        ValidatingAdmissionPolicySpec old = before.Spec;
        int start = errors.Count;
        Check(
            value,
            [
                .. (old.MatchConditions ?? []).Select(static condition => condition.Expression.Trim()),
                .. (old.Variables ?? []).Select(static variable => variable.Expression),
                .. (old.Validations ?? [])
                .SelectMany(static validation => new[] { validation.Expression, validation.MessageExpression }),
                .. (old.AuditAnnotations ?? []).Select(static annotation => annotation.ValueExpression.Trim()),
            ],
            errors);
        CheckRest(value, start, errors);
    }

    protected override void CheckStatusChange(
        ValidatingAdmissionPolicy value, ValidatingAdmissionPolicy before, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("status", "typeChecking").Child("expressionWarnings");
        foreach ((int index, ExpressionWarning found) in (value.Status.TypeChecking?.ExpressionWarnings ?? []).Index())
        {
            IsGiven(found.Warning, field.At(index).Child("warning"), "", errors);
            FieldPath reference = field.At(index).Child("fieldRef");
            if (errors.Require(reference, found.FieldRef.Trim()) && JsonPathError(found.FieldRef.Trim()) is { } error)
            {
                errors.Strict.Invalid(reference, found.FieldRef.Trim(), $"invalid JSONPath: {error}");
            }
        }

        ConditionRules.Check(value.Status.Conditions ?? [], FieldPath.Of("status", "conditions"), errors);
    }

    private static void Check(ValidatingAdmissionPolicy value, HashSet<string> stored, FieldFaults errors)
    {
        ValidatingAdmissionPolicySpec spec = value.Spec;
        var compiler =
            new AdmissionCompiler(spec.ParamKind is not null, stored.Contains) { Features = errors.Features };
        MatchRules.CheckChoice(spec.FailurePolicy, Spec.Child("failurePolicy"), errors, "Fail", "Ignore");
        if (spec.ParamKind is { } kind)
        {
            CheckKind(kind, Spec.Child("paramKind"), errors);
        }

        CheckConstraints(spec.MatchConstraints, Spec.Child("matchConstraints"), errors);
        MatchRules.Check(spec.MatchConditions ?? [], compiler, Spec.Child("matchConditions"), errors);
        compiler.HasVariables = spec.Variables is { Count: > 0 };
        foreach ((int index, Variable variable) in (spec.Variables ?? []).Index())
        {
            CheckVariable(variable, compiler, Spec.Child("variables").At(index), errors);
        }

        if (spec is { Validations: null or [], AuditAnnotations: null or [] })
        {
            const string Needed = "validations or auditAnnotations must contain at least one item";
            errors.Required(Spec.Child("validations"), Needed);
            errors.Required(Spec.Child("auditAnnotations"), Needed);
        }

        foreach ((int index, PolicyValidation rule) in (spec.Validations ?? []).Index())
        {
            CheckValidation(rule, compiler, Spec.Child("validations").At(index), errors);
        }

        CheckAnnotations(spec.AuditAnnotations ?? [], value.Metadata.Name, compiler, errors);
    }

    private static bool IsGiven(string text, FieldPath field, string detail, FieldFaults errors)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            errors.Required(field, detail);
            return false;
        }

        return true;
    }

    public static void CheckKind(ParamKind kind, FieldPath field, FieldFaults errors)
    {
        void Refuse(string name, string value, IReadOnlyList<string> found, string before = "") =>
            errors.InvalidIf(field.Child(name), value, found.Count == 0 ? null : before + string.Join(',', found));
        string[] parts = kind.ApiVersion.Split('/');
        if (parts.Length > 2)
        {
            Refuse("apiVersion", kind.ApiVersion, [$"unexpected GroupVersion string: {kind.ApiVersion}"]);
        }
        else if (errors.Require(field.Child("apiVersion"), kind.ApiVersion))
        {
            Refuse("apiVersion", parts[0], parts is [not "", _] ? Names.FaultsOfSubdomain(parts[0]) : []);
            Refuse("apiVersion", kind.ApiVersion, parts[^1].Length == 0 ? ["version must be specified"] : []);
            Refuse("apiVersion", parts[^1], parts[^1].Length == 0 ? [] : Names.FaultsOfDns1035Label(parts[^1]));
        }

        if (errors.Require(field.Child("kind"), kind.Kind))
        {
            IReadOnlyList<string> found = Names.FaultsOfDns1035Label(kind.Kind.ToLowerInvariant());
            Refuse("kind", kind.Kind, found, "may have mixed case, but should otherwise match: ");
        }
    }

    public static void CheckConstraints(MatchResources? match, FieldPath field, FieldFaults errors)
    {
        if (match is null)
        {
            errors.Required(field);
            return;
        }

        MatchRules.Check(match, field, errors);
        if (match.ResourceRules is null or [])
        {
            errors.Required(field.Child("resourceRules"));
        }
    }

    public static void CheckVariable(
        Variable variable, AdmissionCompiler compiler, FieldPath field, FieldFaults errors)
    {
        if (IsGiven(variable.Name, field.Child("name"), "name is not specified", errors)
            && (!Identifier().IsMatch(variable.Name) || Reserved.Contains(variable.Name)))
        {
            errors.Invalid(field.Child("name"), variable.Name, "must be a valid CEL identifier");
        }

        if (IsGiven(variable.Expression, field.Child("expression"), "expression is not specified", errors))
        {
            compiler.Declare(variable.Name, variable.Expression).Report(field.Child("expression"), errors);
        }
    }

    private static void CheckValidation(
        PolicyValidation rule, AdmissionCompiler compiler, FieldPath field, FieldFaults errors)
    {
        const string Blank = "must be non-empty if specified";
        if (IsGiven(rule.Expression, field.Child("expression"), "expression is not specified", errors))
        {
            compiler.Compile(rule.Expression, ExpressionUse.Condition).Report(field.Child("expression"), errors);
        }

        FieldPath composed = field.Child("messageExpression");
        if (!string.IsNullOrWhiteSpace(rule.MessageExpression))
        {
            compiler.Compile(rule.MessageExpression, ExpressionUse.Message).Report(composed, errors);
        }
        else if (rule.MessageExpression.Length > 0)
        {
            errors.Invalid(composed, rule.MessageExpression, Blank);
        }

        string message = rule.Message.Trim();
        errors.InvalidIf(
            field.Child("message"),
            rule.Message,
            message.Length == 0 && rule.Message.Length > 0 ? Blank
            : message.AsSpan().ContainsAny('\n', '\r') ? "must not contain line breaks"
            : null);
        MatchRules.CheckChoice(
            rule.Reason, field.Child("reason"), errors, "Forbidden", "Invalid", "RequestEntityTooLarge");
    }

    private static void CheckAnnotations(
        List<AuditAnnotation> all, string policy, AdmissionCompiler compiler, FieldFaults errors)
    {
        FieldPath field = Spec.Child("auditAnnotations");
        if (all.Count > AnnotationsMax)
        {
            var shown = FieldValue.Of(all, static (json, list) =>
                Objects.Codecs.ListCodec.WriteJson(json, list, AuditAnnotation.WriteJson));
            errors.Invalid(field, shown, $"must not have more than {AnnotationsMax} auditAnnotations");
        }

        HashSet<string> keys = new(StringComparer.Ordinal);
        foreach ((int index, AuditAnnotation annotation) in all.Index())
        {
            (FieldPath key, FieldPath value) = (field.At(index).Child("key"), field.At(index).Child("valueExpression"));
            string name = $"{policy}/{annotation.Key}";
            if (policy.Length == 0)
            {
                errors.Invalid(key, annotation.Key, "requires metadata.name be non-empty");
            }
            else
            {
                errors.InvalidIf(key, name, Names.FaultsOfQualifiedName(name));
            }

            if (Encoding.UTF8.GetByteCount(annotation.ValueExpression.Trim()) > AnnotationBytesMax)
            {
                errors.Required(value, $"must not exceed {AnnotationBytesMax} bytes in length");
            }
            else if (IsGiven(annotation.ValueExpression, value, "valueExpression is not specified", errors))
            {
                AdmissionExpression compiled =
                    compiler.Compile(annotation.ValueExpression.Trim(), ExpressionUse.Annotation);
                (compiled with { Source = annotation.ValueExpression }).Report(value, errors);
            }

            if (!keys.Add(annotation.Key))
            {
                errors.Duplicate(key, annotation.Key);
            }
        }
    }

    [GeneratedRegex(@"\A[_a-zA-Z][_a-zA-Z0-9]*\z")]
    private static partial Regex Identifier();

    private static string? JsonPathError(string path) => new JsonPathText($"{{{path}}}").FindTemplateError();
}
