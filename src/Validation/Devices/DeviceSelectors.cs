using Keelson.Cel;
using Keelson.Cel.Costs;
using Keelson.Cel.Types;

namespace Keelson.Validation.Devices;

/// <summary>The expressions that select devices (dynamic-resource-allocation, cel/compile.go).</summary>
internal static class DeviceSelectors
{
    private const int DomainLengthMax = 63;
    private const int NameLengthMax = 32;
    private const int ValueLengthMax = 64;
    private const int EntriesMax = 32;

    public static void Check(string expression, FieldPath field, FieldFaults errors)
    {
        CelCompilation compiled = DeviceExpressions.Extend(
            CelEnvironment.ForNewIn(errors.Features), knowsSharing: errors.Features.Has(Feature.DRAConsumableCapacity))
            .Compile(expression);
        if (compiled.Program is not { } program)
        {
            errors.Invalid(
                field, expression,
                $"{(compiled.IsWellTyped ? "program instantiation" : "compilation")} failed: {compiled.Error}");
        }
        else if (program.OutputType.Kind is not (CelKind.Bool or CelKind.Dyn))
        {
            string found = Admissionregistration.AdmissionCompiler.NameOf(program.OutputType);
            errors.Invalid(field, expression, $"must evaluate to bool or the unknown type, not {found}");
        }
        else if (program.EstimateCost(SizeAt).Max > CelProgram.CostMax)
        {
            errors.Forbidden(field, "too complex, exceeds cost limit");
        }
    }

    private static Estimate? SizeAt(string[] path) => path switch
    {
        ["device", "driver"] or ["device", _, "@keys"] => new Estimate(0, DomainLengthMax),
        ["device", _] or ["device", _, "@values"] => new Estimate(0, EntriesMax),
        ["device", _, "@values", "@keys"] => new Estimate(0, NameLengthMax),
        ["device", "attributes", "@values", _] => new Estimate(0, ValueLengthMax),
        ["device"] or ["device", "capacity", "@values", "@values"] => default(Estimate),
        _ => null,
    };
}
