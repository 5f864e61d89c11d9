using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Deletes an object.</summary>
internal sealed class DeleteHandler(ObjectWriter writer, UnsafeDeletion unsafeDeletion) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> request = call.ReadWrite(kind);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<DeleteOptions> options = await DeleteBody.ReadAsync(call);
        if (!options.IsOK)
        {
            return options.Error;
        }

        if (options.Value.IgnoreStoreReadErrorWithClusterBreakingPotential == true
            && await unsafeDeletion.TryAsync(call, request.Value) is { } removed)
        {
            return removed;
        }

        Warnings.Add(call.Http, kind.Strategy.WarnOnDelete(options.Value));
        ApiResult<WriteResult> written = await writer.DeleteAsync(options.Value, request.Value.With(options.Value));
        if (!written.IsOK)
        {
            return written.Error;
        }

        bool hasEnded = written.Value.Deleted;
        // Clients that use the deprecated orphanDependents option learn by code 202 that the deletion is not complete
        // (apiserver, pkg/endpoints/handlers/delete.go).
        bool isAccepted = !hasEnded && options.Value.OrphanDependents == false;
        return hasEnded && !kind.Strategy.ReturnsDeleted
            ? StatusResponses.Deleted(written.Value.Value)
            : ObjectResponses.Of(
                call, written.Value.Stored, isAccepted ? StatusCodes.Status202Accepted : StatusCodes.Status200OK);
    }
}
