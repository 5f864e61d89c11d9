using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Messages of a policy can show its parameters, so whoever chooses them must be allowed to read them (kubernetes,
/// pkg/registry/admissionregistration: authz.go of both kinds).
/// </summary>
internal sealed class ParameterAccess(MatchServices services, ObjectCache<ValidatingAdmissionPolicy> policies)
    : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => request.Value switch
    {
        ValidatingAdmissionPolicy { Spec.ParamKind: { } kind }
            when !kind.DeepEquals((request.Before as ValidatingAdmissionPolicy)?.Spec.ParamKind) =>
                CheckAsync(kind, request),
        ValidatingAdmissionPolicyBinding { Spec: { ParamRef: { } reference } spec }
            when (request.Before as ValidatingAdmissionPolicyBinding)?.Spec is var old
                && (old?.PolicyName != spec.PolicyName || !reference.DeepEquals(old.ParamRef)) =>
            CheckAsync(spec.PolicyName, reference, request),
        _ => default,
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
        ValidatingAdmissionPolicy? policy = policies.In("").FirstOrDefault(policy => policy.Metadata.Name == name);
        string verb = reference.Name.Length > 0 ? "get" : "list";
        AccessRequest attributes = RequestFor(request, verb, policy?.Spec.ParamKind) with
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
