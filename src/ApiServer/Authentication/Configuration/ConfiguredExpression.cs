using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Types;
using Keelson.Cel.Values;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>An expression of a configuration, compiled.</summary>
internal sealed record ConfiguredExpression(string Source, CelProgram Program)
{
    /// <summary>Null if the expression is invalid; the reason is added to the errors.</summary>
    /// <param name="source">As the file has it.</param>
    /// <param name="field">Where the file has it.</param>
    /// <param name="isCondition">The expression must be true or false.</param>
    public static ConfiguredExpression? Compile(
        string source, CelEnvironment environment, FieldPath field, FieldFaults errors, bool isCondition = false)
    {
        CelCompilation compiled = environment.Compile(source);
        string? error = compiled.Program is not { OutputType: var type } ? $"compilation failed: {compiled.Error}"
            : isCondition && type.Kind != CelKind.Bool ? $"must evaluate to bool but got {type}"
            : null;
        errors.InvalidIf(field, source, error);
        return error is null ? new(source, compiled.Program!) : null;
    }

    /// <summary>An error has upstream's whole message.</summary>
    public CelValue Evaluate(CelBindings bindings) =>
        Program.Evaluate(bindings, new CelBudget(CelProgram.CostMax)) switch
        {
            { Error: { } error } => new CelError($"expression '{Source}' resulted in error: {error}"),
            var result => result.Value,
        };
}
