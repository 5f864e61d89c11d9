namespace Keelson.Cel;

/// <summary>What the evaluations for one request may cost together (apiserver, pkg/apis/cel/config.go).</summary>
internal sealed class CelBudget(long cost)
{
    /// <summary>For the rules of a custom resource, or a binding of a policy.</summary>
    public const long ForRules = 10_000_000;

    public const long ForMatchConditions = 2_500_000;

    public long CostLeft { get; private set; } = cost;

    /// <summary>
    /// Enough work for an ordinary expression to spend the whole cost. See <see cref="CostTracker"/>.
    /// </summary>
    public long WorkLeft { get; private set; } = CelProgram.WorkMax + 16 * cost;

    /// <summary>The part of the work so far that was memory allocation.</summary>
    public long Allocated { get; set; }

    /// <summary>The last evaluation took more than was left.</summary>
    public bool IsExceeded => CostLeft < 0 || WorkLeft < 0;

    public void Spend(long cost, long work)
    {
        CostLeft = Math.Max(CostLeft - cost, -1);
        WorkLeft = Math.Max(WorkLeft - work, -1);
    }
}
