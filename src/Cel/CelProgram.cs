using Keelson.Cel.Checking;
using Keelson.Cel.Costs;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Syntax;

namespace Keelson.Cel;

/// <summary>A compiled expression. Any number of threads may evaluate it at once.</summary>
internal sealed class CelProgram(Expr root, int slotCount, string[] variables)
{
    /// <summary>For one evaluation (apiserver, pkg/apis/cel/config.go).</summary>
    public const long CostMax = 1_000_000;

    /// <summary>For one evaluation: about a second, and 128 MB. See <see cref="CostTracker"/>.</summary>
    public const long WorkMax = 32_000_000;

    public CelType OutputType => root.Type;

    public bool Uses(string variable) => variables.Contains(variable);

    /// <summary>Whether the expression has variable.field or variable.?field anywhere.</summary>
    public bool Selects(string variable, string field)
    {
        // Macros use a node twice.
        HashSet<Expr> seen = [root];
        for (Stack<Expr> left = new([root]); left.TryPop(out Expr? node);)
        {
            CelString? name = node switch
            {
                Expr.Selection selection => selection.Field,
                Expr.Call { Function: "_?._", Parts: [_, Expr.Literal literal] } => literal.Value as CelString,
                _ => null,
            };
            if (name?.Value == field && node.Parts[0].QualifiedName == variable)
            {
                return true;
            }

            Array.ForEach(Array.FindAll(node.Parts, seen.Add), left.Push);
        }

        return false;
    }

    /// <param name="sizeAt">Bounds the sizes of variables and their parts; see <see cref="CostEstimator"/>.</param>
    public Estimate EstimateCost(Func<string[], Estimate?>? sizeAt = null) =>
        new CostEstimator(sizeAt ?? (static _ => null)).CostOf(root);

    /// <param name="bindings">A variable that is missing is an error if it is read.</param>
    /// <param name="budget">Charged afterwards, unless the result is a question.</param>
    public CelResult Evaluate(CelBindings bindings, CelBudget budget)
    {
        long work = Math.Min(WorkMax, budget.WorkLeft);
        var tracker = new CostTracker(CostMax, work);
        CelResult result;
        try
        {
            result = new CelResult(new Evaluator(bindings, slotCount, tracker).Evaluate(root), tracker.Cost);
        }
        catch (EvaluationStoppedException stop)
        {
            result = new CelResult(new CelError(stop.Message), tracker.Cost, stop.Query is null, stop.Query);
        }
        finally
        {
            tracker.End();
        }

        budget.Spend(result.Query is null ? result.Cost : 0, work - tracker.WorkLeft);
        budget.Allocated += tracker.Allocated;
        return result;
    }
}
