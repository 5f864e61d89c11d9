namespace Keelson.Cel;

/// <param name="Value">A <see cref="CelError"/> if the evaluation failed or was stopped.</param>
/// <param name="Cost">In Kubernetes' units.</param>
/// <param name="IsTooExpensive">The evaluation was stopped at the limit for one evaluation.</param>
/// <param name="Query">
/// Set if the evaluation was stopped for an authorizer decision: get the response, and evaluate again.
/// </param>
internal readonly record struct CelResult(
    CelValue Value, long Cost, bool IsTooExpensive = false, AuthorizationQuery? Query = null)
{
    public bool IsTrue => Value == CelBool.True;

    public string? Error => (Value as CelError)?.Message;
}
