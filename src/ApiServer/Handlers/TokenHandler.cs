using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Gives out a token of a service account: kubectl create token.</summary>
internal sealed class TokenHandler(TokenIssuer issuer, ObjectReader objects, SubresourceBodies sent) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> write = call.ReadWrite(kind);
        ApiResult<AdmissionAttributes> body =
            write.IsOK ? await sent.ReadAsync(call, kind, write.Value, TokenRequest.Definition) : write.Error;
        if (!body.IsOK)
        {
            return body.Error;
        }

        var request = (TokenRequest)body.Value.Value!;
        if (NodeUser.TryRead(call.User, out string node) && await CheckAsync(node, request, call) is { } refusal)
        {
            return refusal;
        }

        ApiResult<KubernetesObject> issued = await issuer.IssueAsync(
            request, call.Info.Namespace, call.Info.Name, () => sent.ValidateAsync(body.Value), call.Cancellation);
        if (!issued.IsOK)
        {
            return issued.Error;
        }

        // Requests with the token have the same ID, so they can be traced back to this one.
        AuditNotes.Of(call.Http)?.Annotate(
            "authentication.kubernetes.io/issued-credential-id", $"JTI={TokenSigner.IdOf(request.Status.Token)}");
        return new NegotiatedResponse(issued.Value) { Code = StatusCodes.Status201Created };
    }

    /// <summary>Null if the node may have the token.</summary>
    private async ValueTask<StatusError?> CheckAsync(string node, TokenRequest request, ApiCall call)
    {
        string? error = NodeTokenRules.Validate(request);
        if (error is null)
        {
            ApiResult<KubernetesObject> pod = await objects.ReadAsync(
                Pod.Definition, call.Info.Namespace, request.Spec.BoundObjectRef!.Name, call.Cancellation);
            if (!pod.IsOK)
            {
                return pod.Error;
            }

            var bound = (Pod)pod.Value;
            string audience = request.Spec.Audiences is [var first, ..] ? first : "";
            error = NodeTokenRules.Validate(node, request, bound)
                ?? (await MayUseAsync(audience, bound, call) ? null : NodeTokenRules.RefuseAudience(node, audience));
        }

        return error is null ? null
            : StatusErrors.Forbidden("", ServiceAccount.Definition.Plural, call.Info.Name, error);
    }

    /// <summary>In a role, the audience stands as the resource and the account as its name.</summary>
    private async ValueTask<bool> MayUseAsync(string audience, Pod pod, ApiCall call)
    {
        RequestInfo request =
            call.Info with { Verb = "request-serviceaccounts-token-audience", Resource = audience, Subresource = "" };
        return NodeTokenRules.AudiencesOf(pod).Contains(audience)
            || (await new DriverAudiences(objects).ReadAsync(pod, call.Cancellation)).Contains(audience)
            || await call.Authorize(call.User, request, call.Cancellation) is null;
    }
}
