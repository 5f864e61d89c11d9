namespace Keelson.Cel.Syntax;

/// <summary>How a call is evaluated. Only the first form simply evaluates all operands.</summary>
internal enum CallForm
{
    Strict,
    And,
    Or,
    Conditional,
    NotStrictlyFalse,
    Index,
    OptionalIndex,
    OptionalOr,
    OptionalOrValue,
    InConstants,
}
