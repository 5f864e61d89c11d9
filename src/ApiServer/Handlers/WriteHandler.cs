using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Handlers;

/// <summary>Creates or replaces the object in the request's body.</summary>
/// <param name="write">Carries out the write.</param>
internal sealed class WriteHandler(Func<KubernetesObject, WriteRequest, ValueTask<ApiResult<WriteResult>>> write)
    : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> request = call.ReadWrite(kind);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<KubernetesObject> body = await ObjectBody.ReadAsync(call, request.Value.BodyKind);
        return body.IsOK
            ? ObjectResponses.Of(call, await write(body.Value, request.Value))
            : body.Error;
    }
}
