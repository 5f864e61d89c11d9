using System.Buffers;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Responses with a single object.</summary>
internal static class ObjectResponses
{
    public static Response Of(ApiCall call, in StoredObject value, int code = StatusCodes.Status200OK)
    {
        var content = new PooledBuffer();
        call.Serializer.WriteObject(content, value);
        content.Write(call.Serializer.Terminator);
        return new DocumentResponse(content) { Code = code, ContentType = call.Serializer.ContentType };
    }

    /// <summary>The written object, or the error of the write.</summary>
    public static Response Of(ApiCall call, ApiResult<WriteResult> written)
    {
        if (!written.IsOK)
        {
            return written.Error;
        }

        return Of(
            call,
            written.Value.Stored,
            written.Value.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }
}
