using Keelson.Cel.Evaluation;

namespace Keelson.Cel;

/// <summary>
/// The value of a policy's "variables": each field is an expression that is evaluated when it is first read (apiserver,
/// pkg/admission/plugin/cel/composition.go).
/// </summary>
/// <param name="programs">By name. Each was compiled with only those before it declared, so none needs itself.</param>
/// <param name="bindings">For the expressions; they may have this value among them.</param>
/// <param name="budget">Charged once for each expression.</param>
internal sealed class CelVariables(
    IReadOnlyDictionary<string, CelProgram> programs, CelBindings bindings, CelBudget budget)
    : CelMap
{
    public const string TypeName = "kubernetes.variables";

    /// <summary>For all together, 64 MB: their values stay until the policy has decided.</summary>
    private const long AllocatedMax = CelProgram.WorkMax / 2;

    private readonly Dictionary<string, CelValue> _known = new(StringComparer.Ordinal);
    private long _allocated;

    public override int Count => programs.Count;

    public override IEnumerable<CelValue> Keys => programs.Keys.Select(static name => new CelString(name));

    public override CelValue? Find(CelValue key)
    {
        if (key is not CelString { Value: var name } || !programs.TryGetValue(name, out CelProgram? program))
        {
            return null;
        }

        if (_known.TryGetValue(name, out CelValue? known))
        {
            return known;
        }

        long others = budget.Allocated - _allocated;
        CelResult result = budget.IsExceeded || _allocated > AllocatedMax
            ? throw new EvaluationStoppedException()
            : program.Evaluate(bindings, budget);
        _allocated = budget.Allocated - others;
        return _known[name] = result.Query is not null || _allocated > AllocatedMax
            ? throw new EvaluationStoppedException(result.Query)
            : result.Error is { } error ? new CelError($"composited variable \"{name}\" fails to evaluate: {error}")
            : result.Value;
    }
}
