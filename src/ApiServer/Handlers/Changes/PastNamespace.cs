using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Client.History;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Responds with a page of what people had made in a namespace at a time, in an order that can be applied. What cannot
/// be given is named, with the reason.
/// </summary>
internal sealed class PastNamespace(
    ObjectStorage storage, ApiCall call, ChangeQuery query, ServedKinds kinds, PastStates states)
{
    private const int PageLength = 1 << 20;

    /// <summary>An object that components have changed more often counts as people's.</summary>
    private const int ChangesMax = 20;

    /// <summary>
    /// <c>kubectl apply</c> copies an object into an annotation, and all annotations have this limit (apimachinery,
    /// pkg/api/validation/objectmeta.go: TotalAnnotationSizeLimitB).
    /// </summary>
    private const int AnnotationBytesMax = 256 << 10;

    private readonly ChangeLogRights _rights = new(storage, call);
    private readonly List<string> _documents = [];
    private readonly List<string> _omitted = [];
    private readonly HashSet<string> _warnings = [];
    private readonly PastVolumes _volumes = new(storage, kinds, states, call.Cancellation);
    private PastPosition? _next;
    private long _length;
    private int _visited;

    public async ValueTask<Response> ReadAsync()
    {
        if ((states.Expired ?? await FillAsync()) is { } error)
        {
            return error;
        }

        var page = new PastPage(_documents, _omitted, [.. _warnings.Append(states.Warning).OfType<string>()])
        {
            Continue = _next is null ? null : ChangeQuery.TokenOf($"{_next}"),
        };
        return new DocumentResponse(JsonSerializer.SerializeToUtf8Bytes(page, HistoryJson.Default.PastPage));
    }

    /// <summary>Not an error of one object, such as a lost key or a failing webhook, but of the store.</summary>
    private static bool EndsRequest(StatusError error) => error.Code is not (400 or 403 or 404 or 410)
        && error.Reason != "InternalError";

    private async ValueTask<StatusError?> FillAsync()
    {
        ApiResult<PastPosition> from = query.Position.Length == 0 ? await BeginAsync() : Resume();
        if (!from.IsOK)
        {
            return from.Error;
        }

        var names = new PastNames(storage, query.Namespace, from.Value.Start, call.Cancellation);
        ApiResult<List<string>> recorded = await names.ListRecordedResourcesAsync();
        if (!recorded.IsOK)
        {
            return recorded.Error;
        }

        ILookup<bool, string> byScope = kinds.All.ToLookup(
            static kind => kind.Description.IsNamespaced, static kind => ChangedObject.ResourceOf(kind.Description));
        IEnumerable<string> resources = byScope[true].Union(recorded.Value).Except(byScope[false])
            .Where(resource => query.Resource.Length == 0 || resource == query.Resource)
            .Where(static resource => !ChangeRules.IsNeverRecorded(resource))
            .Where(resource => ApplyOrder.Comparer.Compare(resource, from.Value.Resource) >= 0);
        foreach (string resource in resources.Order(ApplyOrder.Comparer))
        {
            PastPosition after = resource == from.Value.Resource ? from.Value : new(from.Value.Start, resource);
            StatusError? error = await AddResourceAsync(after, names);
            if (error is not null || _next is not null)
            {
                return error;
            }
        }

        return null;
    }

    private ApiResult<PastPosition> Resume() =>
        PastPosition.Parse(query.Position) is { } position ? position : StatusErrors.BadRequest(ChangeQuery.NoToken);

    /// <summary>Adds the Namespace itself. If that did not exist, nothing in it did.</summary>
    private async ValueTask<ApiResult<PastPosition>> BeginAsync()
    {
        ApiResult<CurrentRevision> now = await storage.ReadRevisionAsync(call.Cancellation);
        var changed = new ChangedObject(ChangedObject.Namespaces, "", query.Namespace);
        ServedKind? kind = ResourceNames.Find(kinds, changed.Resource);
        ApiResult<Revision> first = await _rights.FindFirstReadableAsync(changed);
        ApiResult<PastState> state =
            first.IsOK ? await states.FindAsync(changed, kind, query.FirstOf(first.Value)) : first.Error;
        StatusError? error = now.Error ?? (state.Error?.Code == 404 ? state.Error : null);
        if (error is null && query.Resource.Length == 0)
        {
            error = await AddAsync(changed, kind, state);
        }

        return error is null ? new PastPosition(now.Value!.Revision, changed.Resource) : error;
    }

    private async ValueTask<StatusError?> AddResourceAsync(PastPosition after, PastNames names)
    {
        var all = new ChangedObject(after.Resource, query.Namespace, "");
        ServedKind? kind = ResourceNames.FindExactly(kinds, after.Resource);
        while (true)
        {
            ApiResult<List<PastPosition>> listed = await names.ListAsync(after, kind, query.First);
            if (listed.Value is not [.., var last])
            {
                return listed.Error;
            }

            ApiResult<Revision> first = await _rights.FindFirstReadableAsync(all);
            if (!first.IsOK)
            {
                return Omit($"all {all.Resource}", first.Error);
            }

            if (first.Value > query.First)
            {
                _warnings.Add($"if the namespace was made again since, its earlier {all.Resource} are left out: they "
                    + "take the right to list them in all namespaces");
            }

            foreach (PastPosition position in listed.Value)
            {
                ApiResult<bool> isRepeated = await names.IsRepeatedAsync(position, kind);
                ChangedObject changed = all with { Name = position.Name };
                StatusError? error = isRepeated is { IsOK: true, Value: false }
                    ? await AddAsync(changed, kind, await states.FindAsync(changed, kind, query.FirstOf(first.Value)))
                    : isRepeated.Error;
                if (error is not null || ++_visited >= query.Limit || _length >= PageLength)
                {
                    _next = position;
                    return error;
                }
            }

            after = last;
        }
    }

    private async ValueTask<StatusError?> AddAsync(ChangedObject changed, ServedKind? kind, ApiResult<PastState> state)
    {
        string name = $"{changed.Resource}/{changed.Name}";
        ApiResult<JsonObject> value =
            state.IsOK ? await PastManifest.ReadAsync(state.Value, kind, kinds, call.Cancellation) : state.Error;
        if (!value.IsOK)
        {
            return state.Error?.Code == 404 ? null : Omit(name, value.Error);
        }

        ApiResult<ClaimAdvice> volume = await _volumes.BindAsync(changed, value.Value, state.Value!);
        if (!volume.IsOK)
        {
            return Omit(name, volume.Error);
        }

        Warn(volume.Value.Warning);
        // A StatefulSet would make its claim again, but with a new volume.
        ApiResult<bool> isGenerated =
            volume.Value.NamesVolume ? false : await IsGeneratedAsync(changed, state.Value!, value.Value);
        if (isGenerated is not { IsOK: true, Value: false })
        {
            return isGenerated.Error;
        }

        if (FindObstacle(changed, kind, value.Value) is { } obstacle)
        {
            return Omit(name, StatusErrors.BadRequest(obstacle));
        }

        using FlowTurn turn = await call.Turns.TakeAsync();
        Warn(ServerFields.Remove(value.Value, changed, state.Value!));
        ApiResult<string> text = PastManifest.Write(value.Value, query.IsYaml);
        if (!text.IsOK)
        {
            return Omit(name, text.Error);
        }

        if (state.Value!.Json.Length > AnnotationBytesMax * 9 / 10)
        {
            _warnings.Add("some objects may be too large for `kubectl apply`: add --server-side");
        }

        _documents.Add(text.Value);
        _length += text.Value.Length;
        return null;
    }

    private string? FindObstacle(ChangedObject changed, ServedKind? kind, JsonObject value)
    {
        JsonNode? deleted = value["metadata"]?["deletionTimestamp"];
        if (deleted is not null && changed.Resource == ChangedObject.Namespaces)
        {
            _warnings.Add($"the namespace's deletion had begun at {deleted}: choose an earlier time to get all of it");
            return null;
        }

        if (deleted is not null)
        {
            return "it was being deleted";
        }

        if (kind is null)
        {
            return "its kind is no longer served: first bring back "
                + $"customresourcedefinition/{changed.Resource}, then repeat this";
        }

        return changed.Resource == ChangedObject.Secrets && !states.IsBackup ? PastManifest.NoSecrets : null;
    }

    private async ValueTask<ApiResult<bool>> IsGeneratedAsync(ChangedObject changed, PastState state, JsonObject value)
    {
        if (query.HasControllers || changed.Resource == ChangedObject.Namespaces)
        {
            return false;
        }

        if (GeneratedObjects.IsEvident(changed, value))
        {
            return true;
        }

        if (state.Last is not { } last || !GeneratedObjects.IsByComponent(last))
        {
            return state is { Last: null, Present: { } present } && FieldAuthors.HasOnlyComponents(present);
        }

        ApiResult<ChangePage> read = await new ChangeReader(storage)
            .ReadObjectAsync(changed, ChangeKey.StampOf(last.Time), since: 0, ChangesMax, call.Cancellation);
        return read.IsOK ? GeneratedObjects.HasOnlyComponents(read.Value.Changes) : read.Error;
    }

    private void Warn(string? warning)
    {
        if (warning is not null && _warnings.Add(warning))
        {
            _length += warning.Length;
        }
    }

    /// <summary>Null if the request goes on.</summary>
    private StatusError? Omit(string what, StatusError why)
    {
        _omitted.Add($"{what}: {why.Message}");
        _length += _omitted[^1].Length;
        return EndsRequest(why) ? why : null;
    }
}
