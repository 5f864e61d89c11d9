using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads the scale subresource.</summary>
internal sealed class GetScaleHandler(ObjectStorage storage) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        byte[] key = ObjectKeys.Of(kind.Description, call.Info.Namespace, call.Info.Name);
        ApiResult<KeyResult> read = await storage.ReadAsync(key, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            return StatusErrors.NotFound(kind.Description, call.Info.Name);
        }

        ApiResult<KubernetesObject> value =
            await kind.Codec.DecodeAsync(stored.Value, stored.ModRevision, call.Cancellation);
        if ((value.Error ?? ScaleView.Validate(value.Value!)) is { } error)
        {
            return error;
        }

        ReadOnlyMemory<byte> shown = StorageCodec.Encode(ScaleView.Instance.FromStored(value.Value!));
        return ObjectResponses.Of(call, new StoredObject(ScaleView.Instance.Served, shown, stored.ModRevision));
    }
}
