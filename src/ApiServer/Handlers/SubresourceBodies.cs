using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthenticationV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads bindings, evictions and requests for tokens, and passes them to webhooks and policies.</summary>
/// <param name="namespaces">Null if the plugin is disabled.</param>
internal sealed class SubresourceBodies(IAttributesAdmission review, NamespaceLifecycle? namespaces, TimeProvider time)
{
    /// <summary>
    /// The document is the result's value, after mutation. Webhooks must not see the writes that carry it out as well,
    /// so those must have no <c>Path</c>.
    /// </summary>
    public async ValueTask<ApiResult<AdmissionAttributes>> ReadAsync(
        ApiCall call, ServedKind asked, WriteRequest request, KindDescription kind)
    {
        ApiResult<KubernetesObject> body = await ObjectBody.ReadAsync(call, kind);
        if (!body.IsOK)
        {
            return body.Error;
        }

        ObjectDefaults.Apply(body.Value);
        if (body.Value is Objects.PolicyV1.Eviction)
        {
            // In a binding or a token request, the uid is a precondition.
            ObjectLifecycle.Wipe(body.Value.Metadata);
        }

        // Only a request for a token is sent back.
        if (body.Value is TokenRequest || !review.IsEmpty)
        {
            string manager =
                ManagerNames.Of(call.Query("fieldManager"), call.Http.Request.Headers.UserAgent.ToString());
            FieldManager.Record(body.Value, before: null, manager, call.Info.Subresource, time.GetUtcNow());
        }

        var attributes = new AdmissionAttributes(request, new(asked, call.Info.Subresource), "CREATE")
        {
            Value = body.Value,
        };
        StatusError? refusal = ObjectIdentity.Apply(body.Value.Metadata, request.Namespace)
            ?? (namespaces is null ? null : await namespaces.EnterAsync(attributes))
            ?? await review.MutateAsync(attributes);
        return refusal is null ? attributes : refusal;
    }

    /// <summary>Comes after the handler's own checks of the document. Null if the request may go on.</summary>
    public ValueTask<StatusError?> ValidateAsync(AdmissionAttributes attributes) => review.ValidateAsync(attributes);
}
