using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Responds with one object as it was at a time. For a StatefulSet whose claims are gone while their data is not, the
/// response is a List that begins with those claims: the StatefulSet alone would make empty ones.
/// </summary>
internal sealed class PastObject(
    ObjectStorage storage, ApiCall call, ChangeQuery query, ServedKinds kinds, PastStates states)
{
    private readonly ChangeLogRights _rights = new(storage, call);
    private readonly PastVolumes _volumes = new(storage, kinds, states, call.Cancellation);

    public async ValueTask<Response> ReadAsync()
    {
        ApiResult<string> text = await WriteAsync(query.Object!);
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

    private async ValueTask<ApiResult<string>> WriteAsync(ChangedObject changed)
    {
        if (changed.Resource == ChangedObject.Secrets && !states.IsBackup)
        {
            return StatusErrors.BadRequest(PastManifest.NoSecrets);
        }

        ApiResult<PrintedObject> own = await PrepareAsync(changed, query.Kind);
        ApiResult<List<JsonNode>> claims =
            own.IsOK ? await FindClaimsAsync(new ClaimTemplates(changed, own.Value.Value)) : own.Error;
        if (!claims.IsOK)
        {
            return claims.Error;
        }

        JsonObject value = own.Value!.Value;
        if (claims.Value.Count > 0)
        {
            var items = new JsonArray([.. claims.Value, value]);
            value = new JsonObject { ["apiVersion"] = "v1", ["kind"] = "List", ["items"] = items };
        }

        return PastManifest.Write(value, query.IsYaml);
    }

    private async ValueTask<ApiResult<PrintedObject>> PrepareAsync(ChangedObject changed, ServedKind? kind)
    {
        ApiResult<Revision> first = await _rights.FindFirstReadableAsync(changed);
        ApiResult<PastState> state =
            first.IsOK ? await states.FindAsync(changed, kind, query.FirstOf(first.Value)) : first.Error;
        ApiResult<JsonObject> value =
            state.IsOK ? await PastManifest.ReadAsync(state.Value, kind, kinds, call.Cancellation) : state.Error;
        ApiResult<ClaimAdvice> advice =
            value.IsOK ? await _volumes.BindAsync(changed, value.Value, state.Value!) : value.Error;
        if (!advice.IsOK)
        {
            return advice.Error;
        }

        Warnings.Add(call.Http, advice.Value.Warning ?? "");
        string? lost = ServerFields.Remove(value.Value!, changed, state.Value!);
        if (changed == query.Object || advice.Value.IsNeeded)
        {
            Warnings.Add(call.Http, lost ?? "");
        }

        return new PrintedObject(value.Value!, advice.Value);
    }

    private async ValueTask<ApiResult<List<JsonNode>>> FindClaimsAsync(ClaimTemplates templates)
    {
        List<JsonNode> claims = [];
        ServedKind? kind = ResourceNames.FindExactly(kinds, ChangedObject.Claims);
        ApiResult<SortedSet<string>> names =
            templates.IsEmpty ? new SortedSet<string>() : await ListAsync(templates, kind);
        foreach (string name in names.Value ?? [])
        {
            var changed = new ChangedObject(ChangedObject.Claims, query.Namespace, name);
            ApiResult<PrintedObject> claim = await PrepareAsync(changed, kind);
            switch (claim)
            {
                case { Value.Advice.IsNeeded: true }:
                    claims.Add(claim.Value.Value);
                    break;
                case { Error: { Code: 403 or 410 } why }:
                    Warnings.Add(call.Http, $"{ChangedObject.Claims}/{name} is not printed: {why.Message}");
                    break;
                case { Error: { Code: not 404 } error }:
                    return error;
            }
        }

        return names.IsOK ? claims : names.Error;
    }

    /// <summary>Those that exist, or that the change log knows.</summary>
    private async ValueTask<ApiResult<SortedSet<string>>> ListAsync(ClaimTemplates templates, ServedKind? kind)
    {
        SortedSet<string> found = new(StringComparer.Ordinal);
        var after = new PastPosition(new Revision(long.MaxValue), ChangedObject.Claims);
        var names = new PastNames(storage, query.Namespace, after.Start, call.Cancellation);
        while (true)
        {
            ApiResult<List<PastPosition>> listed = await names.ListAsync(after, kind, query.First);
            if (listed.Value is not [.., var last])
            {
                return listed.IsOK ? found : listed.Error;
            }

            found.UnionWith(listed.Value.Select(static position => position.Name).Where(templates.Make));
            after = last;
        }
    }

    private sealed record PrintedObject(JsonObject Value, ClaimAdvice Advice);
}
