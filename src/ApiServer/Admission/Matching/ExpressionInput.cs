using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Values;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// What the expressions of a webhook or a policy are evaluated on (apiserver, pkg/admission/plugin/cel/activation.go).
/// </summary>
internal sealed record ExpressionInput(VersionedRequest Versioned, MatchServices Services)
{
    public static readonly CelError OverBudget = new(
        "validation failed due to running out of cost budget, no further validation rules will be run",
        CelErrorKind.OverBudget);

    public CelValue Params { get; init; } = CelNull.Instance;

    public Func<CelValue> NamespaceObject { get; init; } = static () => CelNull.Instance;

    public IReadOnlyDictionary<string, CelProgram>? Variables { get; init; }

    /// <summary>Null if the budget did not suffice. An error has upstream's whole message.</summary>
    /// <param name="expressions">A null expression evaluates to null.</param>
    /// <param name="budget">Pays for the variables too.</param>
    public async ValueTask<CelValue[]?> EvaluateAsync(
        IReadOnlyList<AdmissionExpression?> expressions, CelBudget budget)
    {
        var results = new CelValue[expressions.Count];
        CelBindings? bindings = null;
        AuthorizerDecisions? responses = null;
        for (int index = 0; index < results.Length; index++)
        {
            AdmissionExpression? expression = expressions[index];
            CelResult? found = expression?.Program?.Evaluate(
                bindings ??= Bind(responses = new(Services.Authorizer, Versioned.Attributes.Write), budget), budget);
            // Authorizer calls cost so much of the budget that an expression makes only a few.
            while (found?.Query is { } request)
            {
                await responses!.AskAsync(request);
                found = expression!.Program!.Evaluate(bindings!, budget);
            }

            results[index] = expression is null ? CelNull.Instance
                : found switch
                {
                    null => new CelError($"compilation error: {expression.Error}", CelErrorKind.NotCompiled),
                    { Error: { } error } =>
                        new CelError($"expression '{expression.Source}' resulted in error: {error}"),
                    { } result => result.Value,
                };
            if (budget.IsExceeded)
            {
                return null;
            }
        }

        return results;
    }

    /// <summary>
    /// Whether all match conditions hold. A false one takes precedence over errors in others (apiserver,
    /// pkg/admission/plugin/webhook/matchconditions).
    /// </summary>
    /// <param name="conditions">Compiled.</param>
    /// <param name="labels">Name, kind and type of their owner, for metrics.</param>
    public async ValueTask<(bool Holds, CelError? Error)> TestAsync(
        AdmissionExpression[] conditions, params string[] labels)
    {
        if (await EvaluateAsync(conditions, new CelBudget(CelBudget.ForMatchConditions)) is not { } results)
        {
            return (false, OverBudget);
        }

        CelError[] errors = [.. results.OfType<CelError>().DistinctBy(static error => error.Message)];
        bool isExcluded = results.Contains(CelBool.False);
        if (isExcluded || errors.Length > 0)
        {
            Services.Series.Count(
                isExcluded ? AdmissionMetric.ConditionExclusions : AdmissionMetric.ConditionErrors,
                [.. labels, Versioned.Attributes.Operation]);
        }

        return isExcluded || errors.Length == 0 ? (!isExcluded, null)
            : (false, errors.Length == 1 ? errors[0] : new CelError($"[{string.Join<CelError>(", ", errors)}]"));
    }

    private CelBindings Bind(AuthorizerDecisions responses, CelBudget budget)
    {
        AdmissionAttributes attributes = Versioned.Attributes;
        var authorizer = CelAuthorizer.Of(responses.Find);
        CelBindings bindings = new CelBindings()
            .Set("object", () => Versioned.CelObject)
            .Set("oldObject", () => Versioned.CelOldObject)
            .Set("request", () => Versioned.CelRequest)
            .Set("params", Params)
            .Set("namespaceObject", NamespaceObject)
            .Set("authorizer", authorizer)
            .Set("authorizer.requestResource", () => authorizer.ForResource(new AuthorizationQuery
            {
                Group = attributes.Path.Kind.Description.Group,
                Resource = attributes.Path.Kind.Description.Plural,
                Subresource = attributes.Path.Subresource,
                Namespace = attributes.NamespaceName,
                Name = attributes.Name,
            }));
        return Variables is null ? bindings : bindings.Set("variables", new CelVariables(Variables, bindings, budget));
    }
}
