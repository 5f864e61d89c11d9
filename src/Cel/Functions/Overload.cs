using Keelson.Cel.Costs;

namespace Keelson.Cel.Functions;

/// <summary>A function for one list of types.</summary>
/// <param name="Function">The function's name, or that of an operator: "_+_".</param>
/// <param name="IsMember">The function is called as a method of its first operand.</param>
/// <param name="Signature">The types of the operands, and last that of the result.</param>
/// <param name="Run">The body; never called with an error as operand.</param>
/// <param name="Cost">What a call costs.</param>
internal sealed record Overload(string Function, bool IsMember, CelType[] Signature, Overload.Body Run, CallCost Cost)
{
    public delegate CelValue Body(Operands operands);

    /// <summary>All overloads of the function share this body, which checks the types of its operands itself.</summary>
    public bool TakesAnything { get; init; }

    public static Overload Global(string function, CelType[] signature, Body run, CallCost? cost = null) =>
        new(function, false, signature, run, cost ?? CallCosts.Unit);

    public static Overload Member(string function, CelType[] signature, Body run, CallCost? cost = null) =>
        new(function, true, signature, run, cost ?? CallCosts.Unit);

    public static Overload Operator(string function, CelType[] signature, Body run, CallCost? cost = null) =>
        Global(function, signature, run, cost) with { TakesAnything = true };

    /// <summary>A placeholder body for functions that the evaluator implements itself.</summary>
    public static CelValue Special(Operands operands) => CelError.NoOverload;

    /// <summary>
    /// Calls the first that fits the values; with dyn, the checker may have left several, or a wrong one.
    /// </summary>
    public static CelValue Dispatch(Overload[] overloads, Operands operands)
    {
        foreach (Overload overload in overloads)
        {
            bool fits = true;
            for (int index = 0; fits && !overload.TakesAnything && index < operands.Count; index++)
            {
                fits = Fits(overload.Signature[index], operands[index]);
            }

            if (fits)
            {
                return overload.Run(operands);
            }
        }

        IEnumerable<string> types = operands.Values.ToArray().Select(static value => value.Type.Name);
        return CelError.NoOverloadOf($"{overloads[0].Function}({string.Join(", ", types)})");
    }

    /// <summary>The error for an operator that the type of its first operand does not support at all.</summary>
    public static CelError Unsupported(string function, CelValue operand) =>
        operand is CelString or CelDuration or CelTimestamp
        ? CelError.NoOverload
        : CelError.NoOverloadOf(function);

    /// <summary>Only the first item of a list is checked.</summary>
    private static bool Fits(CelType type, CelValue value) => type.Kind is CelKind.Dyn or CelKind.Parameter
        || (type.Name == value.Type.Name
            && (value is not CelList { Count: > 0 } list || Fits(type.Parameters[0], list[0])));
}
