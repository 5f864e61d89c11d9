namespace Keelson.Cel.Costs;

/// <summary>What is known of an operand of a call before it is evaluated.</summary>
/// <param name="Type">As checked.</param>
/// <param name="KnownSize">Null if nothing bounds it.</param>
/// <param name="ItemSize">The size of the items of a list.</param>
/// <param name="Literal">The operand's value, if it is the literal of an int.</param>
internal sealed record OperandSizes(CelType Type, Estimate? KnownSize, Estimate ItemSize, long? Literal)
{
    public Estimate Size => KnownSize ?? Estimate.Unknown;
}
