using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Cel.Types;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Compiles a policy's validations against the schemas of the kinds that its rules name, to warn of mistakes that would
/// otherwise show only in a request (apiserver, pkg/admission/plugin/policy/validating/typechecking.go).
/// </summary>
internal static class TypeChecks
{
    private const int KindsMax = 10;

    public static List<ExpressionWarning> Of(ValidatingAdmissionPolicySpec spec, MatchServices services)
    {
        ServedKind? parameters =
            spec.ParamKind is { } wanted ? services.Index.Find(wanted.ApiVersion, wanted.Kind) : null;
        (KindDescription Kind, AdmissionCompiler Compiler)[] compilers =
        [
            .. KindsOf(spec, services.Kinds.Current).Select(kind => (kind, CompilerFor(spec, kind, parameters))),
        ];
        string Check(string source) => source.Length == 0 ? "" : string.Join(
            '\n',
            from compiler in compilers
            let compiled = compiler.Compiler.Compile(source, ExpressionUse.Variable)
            where compiled is { Program: null, IsErrorInternal: false }
            select $"{compiler.Kind.Group}/{compiler.Kind.Version}, Kind={compiler.Kind.Name}: "
                + $"{compiled.Error.Split(": ", 2)[^1]}\n");
        List<ExpressionWarning> warnings = [];
        foreach ((int index, var rule) in (spec.Validations ?? []).Index())
        {
            string field = $"spec.validations[{index}]";
            warnings.Add(new() { FieldRef = $"{field}.expression", Warning = Check(rule.Expression) });
            warnings.Add(new() { FieldRef = $"{field}.messageExpression", Warning = Check(rule.MessageExpression) });
        }

        return warnings.FindAll(static warning => warning.Warning.Length > 0);
    }

    /// <summary>Wildcards and subresources name no served kind, so they are not checked.</summary>
    private static IEnumerable<KindDescription> KindsOf(ValidatingAdmissionPolicySpec spec, ServedKinds kinds) =>
        kinds.All.Select(static kind => kind.Description)
            .Where(kind => (spec.MatchConstraints?.ResourceRules ?? []).Exists(rule =>
                rule.Resources?.Contains(kind.Plural) == true && rule.ApiGroups?.Contains(kind.Group) == true
                && rule.ApiVersions?.Contains(kind.Version) == true))
            .OrderBy(static kind => $"{kind.Group} {kind.Version} {kind.Name}", StringComparer.Ordinal)
            .Take(KindsMax);

    private static AdmissionCompiler CompilerFor(
        ValidatingAdmissionPolicySpec spec, KindDescription kind, ServedKind? parameters)
    {
        var compiler = new AdmissionCompiler(spec.ParamKind is not null, static _ => true)
        {
            ObjectType = ObjectTypes.Of(kind),
            ParamsType = parameters is null ? CelType.Dyn : ObjectTypes.Of(parameters.Description),
        };
        foreach (Variable variable in spec.Variables ?? [])
        {
            compiler.Declare(variable.Name, variable.Expression);
        }

        return compiler;
    }
}
