using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Binds a pod to a node. The binding is sent to the pod's subresource or, by older clients, to the collection of
/// bindings.
/// </summary>
/// <param name="sent">Reads the binding.</param>
internal sealed class BindHandler(ServedKind pods, PodBinding binding, SubresourceBodies sent) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> request = call.ReadWrite(pods);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<AdmissionAttributes> body = await sent.ReadAsync(call, kind, request.Value, Binding.Definition);
        if (!body.IsOK)
        {
            return body.Error;
        }

        var value = (Binding)body.Value.Value!;
        string name = value.Metadata.Name;
        if (call.Info.Name.Length > 0 && name != call.Info.Name)
        {
            return StatusErrors.BadRequest("name in URL does not match name in Binding object");
        }

        ApiResult<WriteResult> bound = await sent.ValidateAsync(body.Value) is { } refusal ? refusal
            : await binding.BindAsync(value, request.Value with { Name = name, Path = null });
        return bound.IsOK ? StatusResponses.Created : bound.Error;
    }
}
