using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Messages and mutations of a policy can show its parameters, so whoever chooses them must be allowed to read them
/// (kubernetes, pkg/registry/admissionregistration: authz.go of these kinds).
/// </summary>
internal sealed class ParameterAccess(
    MatchServices services,
    ObjectCache<ValidatingAdmissionPolicy> validating,
    ObjectCache<MutatingAdmissionPolicy> mutating) : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        KindOf(request.Value) is { } kind && !kind.DeepEquals(KindOf(request.Before)) ? CheckAsync(kind, request)
        : BindingOf(request.Value) is (var policy, { } reference) && BindingOf(request.Before) is var old
            && (old.Policy != policy || !reference.DeepEquals(old.Reference))
            ? CheckAsync(policy, reference, request)
        : default;

    private static ParamKind? KindOf(KubernetesObject? policy) =>
        (policy as ValidatingAdmissionPolicy)?.Spec.ParamKind ?? (policy as MutatingAdmissionPolicy)?.Spec.ParamKind;

    private static (string Policy, ParamRef? Reference) BindingOf(KubernetesObject? binding) => binding switch
    {
        ValidatingAdmissionPolicyBinding { Spec: var spec } => (spec.PolicyName, spec.ParamRef),
        MutatingAdmissionPolicyBinding { Spec: var spec } => (spec.PolicyName, spec.ParamRef),
        _ => ("", null),
    };

    private static StatusError Refuse(AdmissionRequest request, string field, string why) => StatusErrors.Invalid(
        request.Value.Kind,
        request.Value.Metadata.Name,
        [new StatusCause { Reason = "FieldValueForbidden", Field = field, Message = $"Forbidden: {why}" }]);

    private async ValueTask<StatusError?> CheckAsync(ParamKind kind, AdmissionRequest request) =>
        await IsAllowedAsync(RequestFor(request, "get", kind) with { Name = "*", Namespace = "*" }, request)
        ? null
        : Refuse(
            request,
            "spec.paramKind",
            $"user {request.Write.User.Name} must have \"get\" permission on all objects of the referenced paramKind "
            + $"(kind={kind.Kind}, apiVersion={kind.ApiVersion})");

    private async ValueTask<StatusError?> CheckAsync(string name, ParamRef reference, AdmissionRequest request)
    {
        IEnumerable<KubernetesObject> policies =
            request.Value is MutatingAdmissionPolicyBinding ? mutating.In("") : validating.In("");
        KubernetesObject? policy = policies.FirstOrDefault(policy => policy.Metadata.Name == name);
        string verb = reference.Name.Length > 0 ? "get" : "list";
        AccessRequest attributes = RequestFor(request, verb, KindOf(policy)) with
        {
            Name = reference.Name,
            Namespace = reference.Namespace,
        };
        string lacks = $"user {request.Write.User.Name} does not have \"{attributes.Verb}\" permission";
        return await IsAllowedAsync(attributes, request) ? null : Refuse(
            request,
            "spec.paramRef",
            attributes.Resource != "*" ? $"{lacks} on the object referenced by paramRef"
            : $"unable to {(policy is null ? $"get policy {name}" : "resolve paramKind")} to determine minimum "
                + $"required permissions and {lacks} for all groups, versions and resources");
    }

    private async ValueTask<bool> IsAllowedAsync(AccessRequest attributes, AdmissionRequest request) =>
        (await services.Authorizer.DecideAsync(attributes, request.Write.Cancellation)).IsAllowed;

    /// <summary>A group or resource that is not known yet could be any, so the user needs access to "*".</summary>
    private AccessRequest RequestFor(AdmissionRequest request, string verb, ParamKind? kind)
    {
        string? plural = kind is null ? null : services.Index.Find(kind.ApiVersion, kind.Kind)?.Description.Plural;
        return new(request.Write.User, verb)
        {
            IsResource = true,
            Group = kind is null ? "*" : kind.ApiVersion.Split('/') is [var group, _] ? group : "",
            Version = kind?.ApiVersion.Split('/')[^1] ?? "*",
            Resource = plural ?? "*",
        };
    }
}
