using Keelson.ApiServer.Admission.Matching;
using Keelson.Cel;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>A compiled policy (apiserver, pkg/admission/plugin/policy/mutating/compilation.go).</summary>
internal sealed class MutatingPolicy
{
    public MutatingPolicy(MutatingAdmissionPolicySpec spec)
    {
        var compiler = AdmissionCompiler.ForStored(spec.ParamKind is not null);
        Variables = compiler.DeclareAll(spec.Variables);
        Conditions =
            [.. (spec.MatchConditions ?? []).Select(
                each => compiler.Compile(each.Expression, ExpressionUse.Condition))];
        Mutations =
        [
            .. (spec.Mutations ?? []).Select(mutation => mutation.PatchType == "JSONPatch"
                ? compiler.Compile(mutation.JsonPatch?.Expression ?? "", ExpressionUse.JsonPatch)
                : compiler.Compile(mutation.ApplyConfiguration?.Expression ?? "", ExpressionUse.ApplyConfiguration)),
        ];
        NeedsNamespace = Mutations.Select(static mutation => mutation.Program).Concat(Variables.Values)
            .Any(static program => program?.Uses("namespaceObject") == true);
    }

    public Dictionary<string, CelProgram> Variables { get; }

    public AdmissionExpression[] Conditions { get; }

    /// <summary>Each gives an object, or a list of operations.</summary>
    public AdmissionExpression[] Mutations { get; }

    /// <summary>An expression reads the request's namespace object.</summary>
    public bool NeedsNamespace { get; }
}

/// <summary>A policy and its bindings, in the order of their names.</summary>
/// <param name="Policy">The stored policy.</param>
/// <param name="Compiled">Made by the first request that needs it, so that the watch cache does not wait.</param>
/// <param name="Bindings">The policy's bindings; never empty.</param>
internal sealed record BoundMutation(
    MutatingAdmissionPolicy Policy,
    Lazy<MutatingPolicy> Compiled,
    (MutatingAdmissionPolicyBinding Binding, RequestFilter Filter)[] Bindings)
{
    public RequestFilter Filter { get; } = RequestFilter.Of(Policy.Spec.MatchConstraints);
}
