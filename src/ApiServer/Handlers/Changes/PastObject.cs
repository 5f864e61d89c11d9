using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Responds with one object as it was at a time.</summary>
internal sealed class PastObject(
    ObjectStorage storage, ApiCall call, ChangeQuery query, ChangeLogRights rights, ServedKinds kinds)
{
    public async ValueTask<Response> ReadAsync(PastStates states)
    {
        ApiResult<string> text = await WriteAsync(query.Object!, states);
        if (!text.IsOK)
        {
            return text.Error;
        }

        Warnings.Add(call.Http, states.Warning ?? "");
        return new DocumentResponse(Encoding.UTF8.GetBytes(text.Value))
        {
            ContentType = query.IsYaml ? MediaRange.Yaml : MediaRange.Json,
        };
    }

    private async ValueTask<ApiResult<string>> WriteAsync(ChangedObject changed, PastStates states)
    {
        if (changed.Resource == ChangedObject.Secrets)
        {
            return StatusErrors.BadRequest(PastManifest.NoSecrets);
        }

        ApiResult<Revision> first = await rights.FindFirstReadableAsync(changed);
        ApiResult<PastState> state =
            first.IsOK ? await states.FindAsync(changed, query.Kind, query.FirstOf(first.Value)) : first.Error;
        ApiResult<JsonObject> value =
            state.IsOK ? await PastManifest.ReadAsync(state.Value, query.Kind, kinds, call.Cancellation) : state.Error;
        if (!value.IsOK)
        {
            return value.Error;
        }

        ApiResult<PastVolumes.ClaimAdvice> volume =
            await new PastVolumes(storage, kinds, query, call.Cancellation).BindAsync(changed, value.Value);
        if (!volume.IsOK)
        {
            return volume.Error;
        }

        Warnings.Add(call.Http, volume.Value.Warning ?? "");
        Warnings.Add(call.Http, ServerFields.Remove(value.Value, changed, state.Value!) ?? "");
        return PastManifest.Write(value.Value, query.IsYaml);
    }
}
