using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Reads single objects.</summary>
internal sealed class ObjectReader(ObjectStorage storage)
{
    /// <returns>The object, or the error NotFound.</returns>
    public async ValueTask<ApiResult<KubernetesObject>> ReadAsync(
        KindDescription kind, string ns, string name, CancellationToken cancellation)
    {
        ApiResult<KeyResult> read = await storage.ReadAsync(ObjectKeys.Of(kind, ns, name), cancellation);
        return !read.IsOK ? read.Error
            : read.Value.Stored is { } stored
                ? new StorageCodec(kind).Decode(stored.Value.Span, stored.ModRevision)
            : StatusErrors.NotFound(kind, name);
    }
}
