using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Requests;
using Keelson.Cel;
using Keelson.Cel.Values;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>A compiled policy (apiserver, pkg/admission/plugin/policy/validating/validator.go).</summary>
internal sealed class AdmissionPolicy
{
    private const int MessageLengthMax = 5 * 1024;

    private readonly ValidatingAdmissionPolicy _policy;
    private readonly Dictionary<string, CelProgram> _variables;
    private readonly AdmissionExpression[] _conditions;
    private readonly AdmissionExpression[] _rules;
    private readonly AdmissionExpression?[] _messages;
    private readonly AdmissionExpression[] _annotations;

    public AdmissionPolicy(ValidatingAdmissionPolicy policy)
    {
        _policy = policy;
        ValidatingAdmissionPolicySpec spec = policy.Spec;
        var compiler = AdmissionCompiler.ForStored(spec.ParamKind is not null);
        _variables = compiler.DeclareAll(spec.Variables);
        AdmissionExpression Condition(string source) => compiler.Compile(source, ExpressionUse.Condition);
        _conditions = [.. (spec.MatchConditions ?? []).Select(condition => Condition(condition.Expression))];
        _rules = [.. (spec.Validations ?? []).Select(validation => Condition(validation.Expression))];
        _messages =
        [
            .. (spec.Validations ?? []).Select(validation => validation.MessageExpression.Length == 0
                ? null
                : compiler.Compile(validation.MessageExpression, ExpressionUse.Message)),
        ];
        _annotations =
        [
            .. (spec.AuditAnnotations ?? [])
                .Select(annotation => compiler.Compile(annotation.ValueExpression, ExpressionUse.Annotation)),
        ];
        NeedsNamespace = _rules.Concat(_messages).Concat(_annotations).Select(static expression => expression?.Program)
            .Concat(_variables.Values).Any(static program => program?.Uses("namespaceObject") == true);
    }

    /// <summary>An expression reads the request's namespace object.</summary>
    public bool NeedsNamespace { get; }

    /// <summary>Empty if the request passes.</summary>
    /// <param name="audit">Gets the policy's annotations; null if the request is not recorded.</param>
    public async ValueTask<IReadOnlyList<PolicyFinding>> EvaluateAsync(ExpressionInput input, AuditNotes? audit)
    {
        input = input with { Variables = _variables };
        // Upstream's match conditions see no namespace.
        (bool holds, CelError? failure) = _conditions.Length == 0 ? (true, null)
            : await (input with { NamespaceObject = static () => CelNull.Instance })
                .TestAsync(_conditions, _policy.Metadata.Name, "policy", "validate");
        if (!holds)
        {
            return failure is null ? [] : [PolicyFinding.OfError(failure)];
        }

        var budget = new CelBudget(CelBudget.ForRules);
        if (await input.EvaluateAsync(_rules, budget) is not { } results
            || await input.EvaluateAsync(_annotations, new CelBudget(CelBudget.ForRules)) is not { } notes)
        {
            return [PolicyFinding.OfError(ExpressionInput.OverBudget)];
        }

        Annotate(audit, notes);
        // Upstream composes all messages, and fails every validation if they exceed the budget.
        CelValue[]? messages = await input.EvaluateAsync(_messages, budget);
        bool failsAll = messages is null;
        return
        [
            .. results.Index().Where(entry => failsAll || entry.Item != CelBool.True).Select(entry =>
                (entry.Item is CelError error ? PolicyFinding.OfError(error)
                    : failsAll ? PolicyFinding.OfError(MessagesOverBudget)
                    : Refuse(entry.Index, messages?[entry.Index])) with { Index = entry.Index }),
            .. notes.OfType<CelError>().Select(static error => PolicyFinding.OfError(error) with { IsDenial = true }),
        ];
    }

    private static CelError MessagesOverBudget =>
        new($"failed messageExpression: {ExpressionInput.OverBudget}", CelErrorKind.OverBudget);

    private void Annotate(AuditNotes? audit, CelValue[] values)
    {
        const int LengthMax = 10 << 10;
        for (int index = 0; audit is not null && index < values.Length; index++)
        {
            if ((values[index] as CelString)?.Value.Trim() is { Length: > 0 } text)
            {
                string key = $"{_policy.Metadata.Name}/{_policy.Spec.AuditAnnotations![index].Key}";
                audit.Annotate(key, text[..Math.Min(text.Length, LengthMax)]);
            }
        }
    }

    private PolicyFinding Refuse(int index, CelValue? composed)
    {
        var rule = _policy.Spec.Validations![index];
        string message = (composed as CelString)?.Value.Trim() is { Length: > 0 and <= MessageLengthMax } text
            && !text.Contains('\n', StringComparison.Ordinal) ? text
            : rule.Message.Trim() is { Length: > 0 } written ? written
            : $"failed expression: {rule.Expression.Trim()}";
        return new PolicyFinding(message, rule.Reason ?? PolicyFinding.Invalid);
    }
}
