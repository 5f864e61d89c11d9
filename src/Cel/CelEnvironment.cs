using System.Collections.Immutable;
using Keelson.Cel.Checking;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;
using Keelson.Objects;

namespace Keelson.Cel;

/// <summary>The functions and variables that expressions may use (apiserver, pkg/cel/environment). Immutable.</summary>
internal sealed class CelEnvironment
{
    /// <summary>For new expressions in Kubernetes 1.34.</summary>
    public static readonly CelEnvironment ForNew = new(Library.Version133, Macros.Extras.None, []);

    /// <summary>For stored expressions: it also has CEL's list extension.</summary>
    public static readonly CelEnvironment ForStored = new(Library.Version134, Macros.Extras.SortBy, []);

    /// <summary>For mutations, which may construct objects and patches.</summary>
    public static readonly CelEnvironment ForMutations = new(Library.Mutations, Macros.Extras.SortBy, []);

    private readonly Library _library;
    private readonly Macros.Extras _macros;
    private readonly ImmutableDictionary<string, CelType> _variables;

    private CelEnvironment(Library library, Macros.Extras macros, ImmutableDictionary<string, CelType> variables)
    {
        _library = library;
        _macros = macros;
        _variables = variables;
    }

    /// <summary>A version allows new expressions what the one before it can evaluate.</summary>
    public static CelEnvironment ForNewIn(FeatureSet features) =>
        features.Has(Feature.CelListExtension) ? ForStored : ForNew;

    /// <param name="name">May have dots, as authorizer.requestResource has.</param>
    /// <param name="type">Dyn for JSON without a schema.</param>
    public CelEnvironment With(string name, CelType type) => new(_library, _macros, _variables.SetItem(name, type));

    /// <summary>With cel.bind(name, value, result), which only selectors of devices have.</summary>
    public CelEnvironment WithBind() => new(_library, _macros | Macros.Extras.Bind, _variables);

    public CelCompilation Compile(string source)
    {
        var errors = new SourceErrors(source);
        var checker = new Checker(_variables, _library, errors);
        try
        {
            if (Check(source, checker, errors) is { } root)
            {
                return Planner.Plan(root) is { } error
                    ? new CelCompilation(null, [error], checker.Steps, IsWellTyped: true)
                    : new CelCompilation(
                        new CelProgram(root, checker.SlotCount, [.. checker.Used]), [], checker.Steps,
                        IsWellTyped: true);
            }
        }
        catch (CompilationStoppedException stop)
        {
            errors.Add(stop.Offset, stop.Message);
        }
        catch (Exception exception)
            when (exception is InsufficientExecutionStackException or EvaluationStoppedException)
        {
            errors.Add(SourceErrors.NoOffset, "max recursion depth exceeded");
        }

        return new CelCompilation(null, [.. errors.Each()], checker.Steps);
    }

    /// <summary>Each pass runs only if the earlier ones found no error.</summary>
    private Expr? Check(string source, Checker checker, SourceErrors errors)
    {
        Expr root = Parser.Parse(source, errors, _macros);
        if (errors.Count == 0)
        {
            root = checker.CheckAll(root);
        }

        if (errors.Count == 0)
        {
            LiteralRules.Check(root, errors);
        }

        return errors.Count == 0 ? root : null;
    }
}
