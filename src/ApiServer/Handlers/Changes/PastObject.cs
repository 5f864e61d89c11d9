using System.Text.Json.Nodes;
using Keelson.ApiServer.History;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Finds an object as it was at a time: after its last change until then, or else before its next one, or else as it is
/// now.
/// </summary>
internal sealed class PastObject(ObjectStorage storage, HistoryTrimmer history, ApiCall call, ChangeQuery query)
{
    private readonly ChangeReader _reader = new(storage);
    private readonly ChangedObject _object = query.Object!;
    private readonly DateTimeOffset _at = query.At!.Value;

    public async ValueTask<Response> FindAsync()
    {
        if (_object.Resource == "secrets")
        {
            return StatusErrors.BadRequest("the history has no values of Secrets: only a backup can bring one back");
        }

        ApiResult<DateTimeOffset> people = await history.ReadHorizonAsync(ChangeSource.People, call.Cancellation);
        ApiResult<DateTimeOffset> others = await history.ReadHorizonAsync(ChangeSource.Controllers, call.Cancellation);
        ApiResult<ChangePage> earlier = await ReadAsync(ChangeKey.TimeOf(_at));
        if ((await new ChangePresenter(_reader, call).AuthorizeAsync(_object)
            ?? people.Error ?? others.Error ?? earlier.Error) is { } error)
        {
            return error;
        }

        StoredChange? last = earlier.Value!.Changes.SingleOrDefault();
        DateTimeOffset horizon = people.Value > others.Value ? people.Value : others.Value;
        if (last is null && _at < people.Value)
        {
            return StatusErrors.Expired($"the history begins at {Format(people.Value)}, after {Format(_at)}");
        }

        if ((last is null ? _at : ChangeKey.ToDate(last.Time)) < horizon)
        {
            Warnings.Add(call.Http, $"changes before {Format(horizon)} may be missing from the history");
        }

        ApiResult<ReadOnlyMemory<byte>> state = await ReadStateAsync(last);
        return state.IsOK ? Respond(state.Value) : state.Error;
    }

    private static string Format(DateTimeOffset time) => Rfc3339.InSeconds(time);

    private ValueTask<ApiResult<ChangePage>> ReadAsync(long until) =>
        _reader.ReadObjectAsync(_object, ChangeKey.StampOf(until), since: 0, limit: 1, call.Cancellation);

    private async ValueTask<ApiResult<ReadOnlyMemory<byte>>> ReadStateAsync(StoredChange? last)
    {
        if (last?.Record.Action == ChangeAction.Deleted)
        {
            return NotFound($"{last.Record.User} deleted it at {Format(ChangeKey.ToDate(last.Time))}");
        }

        if (last is not null && await _reader.ReadStatesAsync(last.Record, call.Cancellation) is { } states)
        {
            return states.After;
        }

        ApiResult<long> next = await _reader.FindNextAsync(_object, ChangeKey.TimeOf(_at), call.Cancellation);
        return !next.IsOK ? next.Error : next.Value > 0 ? await ReadBeforeAsync(next.Value) : await ReadPresentAsync();
    }

    private async ValueTask<ApiResult<ReadOnlyMemory<byte>>> ReadBeforeAsync(long time)
    {
        ApiResult<ChangePage> read = await ReadAsync(time);
        return !read.IsOK ? read.Error
            : read.Value.Changes is not [{ Record: var record }] ? StatusErrors.Expired("the history no longer has it")
            : record.Action == ChangeAction.Created ? NotFound($"it was created at {Format(ChangeKey.ToDate(time))}")
            : await _reader.ReadStatesAsync(record, call.Cancellation) is { } states ? states.Before
            : StatusErrors.Expired(ChangePresenter.ExplainMissingStates(record));
    }

    private async ValueTask<ApiResult<ReadOnlyMemory<byte>>> ReadPresentAsync()
    {
        if (query.Kind is not { } kind)
        {
            return NotFound("the server has no such resource, and the history no such object");
        }

        ApiResult<KeyResult> read =
            await storage.ReadAsync(
                ObjectKeys.Of(kind.Description, _object.Namespace, _object.Name), call.Cancellation);
        if (read.Value?.Stored is not { } stored)
        {
            return read.Error ?? NotFound("it does not exist now, and the history has no change of it");
        }

        ApiResult<KubernetesObject> now = await kind.Codec.DecodeAsync(stored.Value, default, call.Cancellation);
        return !now.IsOK ? now.Error
            : !ChangeRules.IsAlwaysRecorded(now.Value)
                ? StatusErrors.BadRequest($"the history does not follow {_object.Resource}")
            : now.Value.Metadata.CreationTimestamp is { } created && created > _at
                ? NotFound($"it was created at {Format(created)}")
            : (ReadOnlyMemory<byte>)RecordedContent.Of(
                StorageCodec.Encode(now.Value).Span, kind.Description.Custom is not null);
    }

    private StatusError NotFound(string why) =>
        new(404, "NotFound", $"{_object.Resource} \"{_object.Name}\" did not exist at {Format(_at)}: {why}");

    private DocumentResponse Respond(ReadOnlyMemory<byte> state)
    {
        JsonObject manifest = JsonNode.Parse(state.Span, documentOptions: ChangePresenter.Parsing)!.AsObject();
        ServerFields.Remove(manifest, _object.Resource);
        var json = new PooledBuffer();
        using (var writer = new System.Text.Json.Utf8JsonWriter(
            json, new() { MaxDepth = ChangePresenter.Parsing.MaxDepth }))
        {
            manifest.WriteTo(writer);
        }

        if (call.Serializer is not ObjectYamlSerializer)
        {
            return new DocumentResponse(json);
        }

        var yaml = new PooledBuffer();
        YamlWriter.Write(yaml, json.WrittenMemory);
        json.Release();
        return new DocumentResponse(yaml) { ContentType = call.Serializer.ContentType };
    }
}
