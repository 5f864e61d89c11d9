using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>Deletes a pod if its disruption budget allows it.</summary>
internal sealed class EvictHandler(PodEviction eviction, SubresourceBodies sent) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<WriteRequest> request = call.ReadWrite(kind);
        if (!request.IsOK)
        {
            return request.Error;
        }

        ApiResult<AdmissionAttributes> body = await sent.ReadAsync(call, kind, request.Value, Eviction.Definition);
        if (!body.IsOK)
        {
            return body.Error;
        }

        var value = (Eviction)body.Value.Value!;
        if (value.Metadata.Name != call.Info.Name)
        {
            return StatusErrors.BadRequest("name in URL does not match name in Eviction object");
        }

        DeleteOptions options = value.DeleteOptions ?? new DeleteOptions();
        if (request.Value.IsDryRun && options.DryRun is null or [])
        {
            options.DryRun = ["All"];
        }

        StatusError? error = RefuseUnsafe(options, call.Info.Name)
            ?? await sent.ValidateAsync(body.Value)
            ?? RequestOptions.Check(options)
            ?? await eviction.EvictAsync(options, request.Value.With(options) with { Path = null });
        return error is null ? StatusResponses.Created : error;
    }

    private static StatusError? RefuseUnsafe(DeleteOptions options, string name)
    {
        if (options.IgnoreStoreReadErrorWithClusterBreakingPotential != true)
        {
            return null;
        }

        var cause = new StatusCause
        {
            Reason = "FieldValueInvalid",
            Message = "Invalid value: true: can not be set for pod eviction, try after removing the option",
            Field = "deleteOptions.ignoreStoreReadErrorWithClusterBreakingPotential",
        };
        return StatusErrors.Invalid(Eviction.Definition, name, [cause]);
    }
}
