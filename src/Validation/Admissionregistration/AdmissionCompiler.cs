using Keelson.Cel;
using Keelson.Cel.Types;
using Keelson.Cel.Values;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// Compiles the expressions of one webhook or policy (apiserver, pkg/admission/plugin/cel: compile.go, composition.go).
/// </summary>
/// <param name="hasParams">The policy has a paramKind.</param>
/// <param name="isStored">Whether an expression was accepted before; such ones may use newer functions.</param>
internal sealed class AdmissionCompiler(bool hasParams, Predicate<string> isStored)
{
    private static readonly CelType Patch = CelType.ListOf(CelStruct.PatchType);

    private readonly Dictionary<string, CelType> _variables = new(StringComparer.Ordinal);

    /// <summary>Decides which functions new expressions have.</summary>
    public FeatureSet Features { get; init; } = FeatureSet.Oldest;

    public CelType ObjectType { get; init; } = CelType.Dyn;

    public CelType ParamsType { get; init; } = CelType.Dyn;

    /// <summary>"variables" is declared, even if none of them is.</summary>
    public bool HasVariables { get; set; }

    public static AdmissionCompiler ForStored(bool hasParams) => new(hasParams, static _ => true);

    public AdmissionExpression Compile(string source, ExpressionUse use)
    {
        CelCompilation compiled = EnvironmentOf(source, use).Compile(source);
        if (compiled.Program is not { } program)
        {
            string step = compiled.IsWellTyped ? "program instantiation" : "compilation";
            return new(source, null, $"{step} failed: {compiled.Error}") { IsErrorInternal = compiled.IsWellTyped };
        }

        CelType type = program.OutputType;
        string? wanted = (use, type.Kind) switch
        {
            (ExpressionUse.Condition, not CelKind.Bool) => "bool",
            (ExpressionUse.Message, not CelKind.String) => "string",
            (ExpressionUse.Annotation, not (CelKind.String or CelKind.Null)) => "one of [string null_type]",
            (ExpressionUse.ApplyConfiguration, _) when type.Name != CelStruct.ObjectName => CelStruct.ObjectName,
            (ExpressionUse.JsonPatch, _) when !type.IsSameAs(Patch) => $"{Patch}",
            _ => null,
        };
        return wanted is null
            ? new(source, program)
            : new(source, null, $"must evaluate to {wanted} but got {NameOf(type)}");
    }

    /// <summary>Compiles a variable, which the expressions after it may use.</summary>
    public AdmissionExpression Declare(string name, string source)
    {
        HasVariables = true;
        AdmissionExpression compiled = Compile(source, ExpressionUse.Variable);
        _variables[name] = Plain(compiled.Program?.OutputType ?? CelType.Dyn);
        return compiled;
    }

    /// <summary>Declares a policy's variables in order, and returns those that compile.</summary>
    public Dictionary<string, CelProgram> DeclareAll(IEnumerable<Variable>? variables)
    {
        Dictionary<string, CelProgram> programs = [];
        foreach (Variable variable in variables ?? [])
        {
            if (Declare(variable.Name, variable.Expression).Program is { } program)
            {
                programs[variable.Name] = program;
            }
        }

        return programs;
    }

    /// <summary>Errors about a result name some types differently than those of the type checker.</summary>
    public static string NameOf(CelType type) => type.Kind switch
    {
        CelKind.Null => "null_type",
        CelKind.Duration => "google.protobuf.Duration",
        CelKind.Timestamp => "google.protobuf.Timestamp",
        CelKind.List => $"list({NameOf(type.Parameters[0])})",
        CelKind.Map => $"map({NameOf(type.Parameters[0])}, {NameOf(type.Parameters[1])})",
        _ => $"{type}",
    };

    /// <summary>Variables keep only the types that JSON has, and times.</summary>
    private static CelType Plain(CelType type) => type.Kind switch
    {
        CelKind.List or CelKind.Map => type.With([.. type.Parameters.Select(Plain)]),
        CelKind.Null or (>= CelKind.Bool and <= CelKind.Timestamp) => type,
        _ => CelType.Dyn,
    };

    private CelEnvironment EnvironmentOf(string source, ExpressionUse use)
    {
        CelEnvironment functions = use is ExpressionUse.ApplyConfiguration or ExpressionUse.JsonPatch
            ? CelEnvironment.ForMutations
            : isStored(source) ? CelEnvironment.ForStored : CelEnvironment.ForNewIn(Features);
        CelEnvironment all = functions
            .With("object", ObjectType)
            .With("oldObject", ObjectType)
            .With("request", AdmissionTypes.Request)
            .With("namespaceObject", AdmissionTypes.Namespace);
        if (hasParams)
        {
            all = all.With("params", ParamsType);
        }

        if (HasVariables)
        {
            all = all.With("variables", CelType.Object(CelVariables.TypeName, _variables));
        }

        return use == ExpressionUse.Message ? all : all
            .With("authorizer", CelAuthorizer.AuthorizerType)
            .With("authorizer.requestResource", CelAuthorizer.ResourceCheckType);
    }
}
