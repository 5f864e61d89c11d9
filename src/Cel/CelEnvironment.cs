using System.Collections.Immutable;
using Keelson.Cel.Checking;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;

namespace Keelson.Cel;

/// <summary>The functions and variables that expressions may use (apiserver, pkg/cel/environment). Immutable.</summary>
internal sealed class CelEnvironment
{
    /// <summary>For expressions that are being written: Kubernetes 1.34 allows them what 1.33 can evaluate.</summary>
    public static readonly CelEnvironment ForNew = new(Library.Version133, []);

    /// <summary>For expressions that are stored: it has CEL's extension for lists too.</summary>
    public static readonly CelEnvironment ForStored = new(Library.Version134, []);

    private readonly Library _library;
    private readonly ImmutableDictionary<string, CelType> _variables;

    private CelEnvironment(Library library, ImmutableDictionary<string, CelType> variables)
    {
        _library = library;
        _variables = variables;
    }

    /// <param name="name">May have dots, as authorizer.requestResource has.</param>
    /// <param name="type">Dyn for JSON without a schema.</param>
    public CelEnvironment With(string name, CelType type) => new(_library, _variables.SetItem(name, type));

    public CelCompilation Compile(string source)
    {
        var faults = new SourceFaults(source);
        try
        {
            if (Compile(source, faults) is { } compilation)
            {
                return compilation;
            }
        }
        catch (CompilationStoppedException stop)
        {
            faults.Add(stop.Offset, stop.Message);
        }
        catch (Exception exception)
            when (exception is InsufficientExecutionStackException or EvaluationStoppedException)
        {
            faults.Add(SourceFaults.Nowhere, "max recursion depth exceeded");
        }

        return new CelCompilation(null, [.. faults.Each()]);
    }

    private CelCompilation? Compile(string source, SourceFaults faults)
    {
        Expr root = Parser.Parse(source, faults, hasSortBy: _library == Library.Version134);
        var checker = new Checker(_variables, _library, faults);
        root = faults.Count == 0 ? checker.CheckAll(root) : root;
        if (faults.Count == 0)
        {
            LiteralRules.Check(root, faults);
        }

        return faults.Count > 0 ? null
            : Planner.Plan(root) is { } fault ? new CelCompilation(null, [fault], IsWellTyped: true)
            : new CelCompilation(new CelProgram(root, checker.SlotCount, [.. checker.Used]), [], IsWellTyped: true);
    }
}
