using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Deletes the objects that a list with the same parameters returns, one by one; objects created meanwhile stay. The
/// response is that list, so a client with a limit can continue (apiserver, pkg/registry/generic/registry/store.go:
/// DeleteCollection). It is not kept meanwhile, but read from the store's revision history afterwards.
/// </summary>
internal sealed class DeleteCollectionHandler(ListHandler list, ObjectWriter writer) : IResourceHandler
{
    /// <summary>
    /// This many are deleted in the order of their names, which is how upstream deletes all. Controllers depend on it:
    /// one that sees a child go before its parent creates it again. The rest is deleted concurrently, to end in time.
    /// </summary>
    private const int OrderedMax = 256;

    private const int ConcurrencyMax = 16;
    private const int NotFoundCode = 404;

    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> request = call.ReadWrite(kind);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<DeleteOptions> options = await DeleteBody.ReadAsync(call);
        Response response = await list.HandleAsync(call, kind);
        if (response is not ListResponse listed)
        {
            return response;
        }

        if (!options.IsOK)
        {
            return options.Error;
        }

        Warnings.Add(call.Http, kind.Strategy.WarnOnDelete(options.Value));

        WriteRequest write = request.Value.With(options.Value) with { Path = new(kind, "") { IsCollection = true } };
        var metadata = new MetadataSerializer("meta.k8s.io/v1") { IsMetadataOnly = true };
        StatusError? error = await DeleteAllAsync(listed.Cursor.Restart(metadata), options.Value, write);
        // A full store compacts within seconds, just when deletions matter most. The request's timeout ends this loop.
        while (error is { Reason: "Expired" } && call.Query("limit").Length == 0
            && await list.HandleAsync(call with { Serializer = metadata }, kind) is ListResponse rest)
        {
            error = await DeleteAllAsync(rest.Cursor.Restart(metadata), options.Value, write);
        }

        // The deletion has succeeded even if the revision history no longer has its list.
        return error is not null ? error.WithoutRetry
            : listed.Cursor.IsDone || await listed.ReadPageAsync() is null ? listed
            : new NegotiatedResponse(new Status { StatusValue = "Success" });
    }

    private async Task<StatusError?> DeleteAllAsync(ListCursor cursor, DeleteOptions options, WriteRequest request)
    {
        int ordered = OrderedMax;
        while (!cursor.IsDone)
        {
            List<string> names = [];
            StatusError? unread = await cursor.ReadPageAsync(stored =>
            {
                names.Add(ObjectKeys.NameIn(stored.Key.Span));
                return true;
            });
            string[][] groups = [.. names.Take(ordered).Chunk(1), .. names.Skip(ordered).Chunk(ConcurrencyMax)];
            if ((unread ?? await DeleteAsync(groups, options, request)) is { } error)
            {
                return error;
            }

            ordered = Math.Max(0, ordered - names.Count);
        }

        return null;
    }

    private async Task<StatusError?> DeleteAsync(string[][] groups, DeleteOptions options, WriteRequest request)
    {
        foreach (string[] some in groups)
        {
            StatusError?[] errors =
                await Task.WhenAll(some.Select(name => DeleteAsync(options, request with { Name = name })));
            if (Array.Find(errors, static error => error is not null) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Null if the object was deleted, or marked as deleted.</summary>
    private async Task<StatusError?> DeleteAsync(DeleteOptions options, WriteRequest request)
    {
        ApiResult<WriteResult> written = await writer.DeleteAsync(options, request);
        return written.Error?.Code == NotFoundCode ? null : written.Error;
    }
}
