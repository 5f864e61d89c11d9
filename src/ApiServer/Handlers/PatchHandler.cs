using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Handlers;

/// <summary>Changes parts of an object.</summary>
internal sealed class PatchHandler(ObjectWriter writer) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        string format = call.BodyType;
        // Custom kinds do not say how their lists are patched.
        IEnumerable<string> formats = kind.Description.Custom is null
            ? PatchFormat.All
            : PatchFormat.All.Where(static format => format != PatchFormat.Strategic);
        if (!formats.Contains(format))
        {
            return StatusErrors.UnsupportedMediaType(formats);
        }

        ApiResult<WriteRequest> request = call.ReadWrite(kind);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<PooledBuffer> body = await call.ReadBodyAsync();
        if (!body.IsOK)
        {
            return body.Error;
        }

        try
        {
            if (format == PatchFormat.Apply)
            {
                ApiResult<AppliedConfiguration> applied =
                    ApplyBody.Read(call, request.Value.BodyKind, body.Value.Written);
                return applied.IsOK
                    ? ObjectResponses.Of(call, await writer.ApplyAsync(applied.Value, request.Value))
                    : applied.Error;
            }

            AuditNotes.Of(call.Http)?.RecordPatch(body.Value.Written);
            var patch = new ObjectPatch(format, body.Value.WrittenMemory)
            {
                Validation = call.Query("fieldValidation"),
                IsForStatus = call.Info.Subresource == "status",
            };
            ApiResult<WriteResult> written = await writer.UpdateAsync(patch.Apply, request.Value);
            foreach (string warning in patch.Warnings)
            {
                Warnings.Add(call.Http, warning);
            }

            return ObjectResponses.Of(call, written);
        }
        finally
        {
            body.Value.Release();
        }
    }
}
