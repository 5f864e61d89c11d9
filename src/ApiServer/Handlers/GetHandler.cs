using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Reads the newest version of an object. If the client names a newer version, the request waits for it.
/// </summary>
internal sealed class GetHandler(ObjectStorage storage, Cacher cacher) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        if (call.IsTrue("export"))
        {
            return StatusErrors.BadRequest("the export parameter, deprecated since v1.14, is no longer supported");
        }

        if (call.ReadVersion(out Revision wanted) is { } error)
        {
            return error;
        }

        if (await RevisionWait.WaitAsync(cacher, wanted, call.Cancellation) is { } timedOut)
        {
            return timedOut;
        }

        var key = KeyBounds.Single(ObjectKeys.Of(kind.Description, call.Info.Namespace, call.Info.Name));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(key) { Limit = 1 }, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        // The value is written from the store's own buffer, because a copy would be most of what this request
        // allocates.
        using RangeReply found = read.Value;
        ApiResult<RangeReply> own = await call.ConvertAsync(kind, found);
        return !own.IsOK ? own.Error
            : own.Value.Values is [var stored]
                ? ObjectResponses.Of(call, new StoredObject(kind, stored.Value, stored.ModRevision))
            : StatusErrors.NotFound(kind.Description, call.Info.Name);
    }
}
