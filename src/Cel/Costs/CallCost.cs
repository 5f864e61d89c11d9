namespace Keelson.Cel.Costs;

/// <summary>What a call costs, its operands not counted.</summary>
/// <param name="Estimate">Before the call is evaluated: its cost and, if known, the size of its result.</param>
/// <param name="Charge">
/// When the call is evaluated. An operand can be an error, or of another type than declared.
/// </param>
/// <param name="HoldsForDyn">
/// The cost also applies if the overload is only chosen at run time. True for Kubernetes' costs, which go by function
/// name; cel-go's go by overload, and such a call costs 1.
/// </param>
internal sealed record CallCost(
    Func<OperandSizes[], (Estimate Cost, Estimate? Size)> Estimate, CallCost.Charger Charge, bool HoldsForDyn = false)
{
    public delegate long Charger(ReadOnlySpan<CelValue> operands, CostTracker tracker);
}
