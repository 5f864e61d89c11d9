namespace Keelson.Cel.Syntax;

/// <summary>How a call is evaluated: all but the first do not simply take the values of their operands.</summary>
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
