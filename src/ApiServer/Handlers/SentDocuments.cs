using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads bindings, evictions and requests for tokens, and passes them to webhooks and policies.</summary>
internal sealed class SentDocuments(IAttributesAdmission review)
{
    /// <summary>
    /// Webhooks must not see the writes that carry out the document as well, so those must have no <c>Path</c>.
    /// </summary>
    public async ValueTask<ApiResult<KubernetesObject>> ReadAsync(
        ApiCall call, ServedKind asked, WriteRequest request, KindDescription kind)
    {
        ApiResult<KubernetesObject> body = await ObjectBody.ReadAsync(call, kind);
        if (!body.IsOK)
        {
            return body;
        }

        var attributes =
            new AdmissionAttributes(request, new(asked, call.Info.Subresource), "CREATE") { Value = body.Value };
        StatusError? refusal =
            ObjectIdentity.Apply(body.Value.Metadata, request.Namespace) ?? await review.ReviewAsync(attributes);
        return refusal is null ? (KubernetesObject)attributes.Value : refusal;
    }
}
