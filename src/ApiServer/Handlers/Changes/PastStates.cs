using System.Text.Json;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Finds objects as they were at a time: after their last change until then, or else before their next one, or else as
/// they are now. The error for one that is not found has the code 404, and for one whose content is lost 410.
/// </summary>
internal sealed class PastStates(ObjectStorage storage, DateTimeOffset at, CancellationToken cancellation)
{
    private const int LaterStatesMax = 100;

    private readonly ChangeReader _reader = new(storage);

    /// <summary>Changes before this time may be missing.</summary>
    private DateTimeOffset _horizon;

    /// <summary>The time of the oldest change that a result so far was taken from.</summary>
    private DateTimeOffset _reliedOn = DateTimeOffset.MaxValue;

    /// <summary>The server shows a backup. Its objects are then the past ones, and their changes are ignored.</summary>
    public bool IsBackup { get; init; }

    /// <summary>Set if the change log does not reach back to the time.</summary>
    public StatusError? Expired { get; private set; }

    /// <summary>Null if no change is missing that could alter the results so far.</summary>
    public string? Warning =>
        IsBackup ? "this server shows a backup, so objects are printed as of that backup, whatever the time of --at"
        : at < _horizon || _reliedOn < _horizon ? $"changes before {Format(_horizon)} may be missing from the history"
        : null;

    /// <summary>Reads how far the change log reaches. Null on success.</summary>
    public async ValueTask<StatusError?> StartAsync(ChangeLogTrimmer changeLog)
    {
        ApiResult<DateTimeOffset> people = await changeLog.ReadHorizonAsync(ChangeSource.People, cancellation);
        ApiResult<DateTimeOffset> others = await changeLog.ReadHorizonAsync(ChangeSource.Controllers, cancellation);
        if ((people.Error ?? others.Error) is { } error)
        {
            return error;
        }

        _horizon = people.Value > others.Value ? people.Value : others.Value;
        if (at >= people.Value)
        {
            return null;
        }

        // With older changes in it, the change log only has a later gap, as after a full disk.
        ApiResult<bool> hasOlder = await _reader.HasChangeUntilAsync(ChangeKey.TimeOf(at), cancellation);
        Expired = hasOlder.Value
            ? null
            : StatusErrors.Expired($"the history begins at {Format(people.Value)}, after {Format(at)}");
        return hasOlder.Error;
    }

    /// <param name="kind">Null if the kind is not served.</param>
    /// <param name="first">Changes before this revision are not looked at.</param>
    public async ValueTask<ApiResult<PastState>> FindAsync(ChangedObject changed, ServedKind? kind, Revision first)
    {
        if (IsBackup)
        {
            return await ReadPresentAsync(changed, kind);
        }

        ApiResult<ChangePage> earlier = await ReadAsync(changed, ChangeKey.TimeOf(at));
        if (!earlier.IsOK)
        {
            return earlier.Error;
        }

        StoredChange? last = earlier.Value.Changes.SingleOrDefault(change => change.Revision >= first);
        if (last is null && Expired is { } expired)
        {
            return expired;
        }

        if (last?.Record.Action == ChangeAction.Deleted)
        {
            return await FindAfterDeletionAsync(last, kind, first);
        }

        if (last?.Date < _reliedOn)
        {
            _reliedOn = last.Date;
        }

        if (last is not null && await _reader.ReadStatesAsync(last.Record, cancellation) is { } states)
        {
            return new PastState(states.After) { Last = last, First = first };
        }

        ApiResult<PastState> found = await FindLaterAsync(changed, kind, first);
        return found.IsOK ? found.Value with { Last = last, First = first } : found;
    }

    /// <summary>
    /// The states that follow one that was found. They end where another object was created with its name, unless that
    /// change was trimmed.
    /// </summary>
    public async IAsyncEnumerable<ApiResult<PastState>> ListLaterAsync(
        ChangedObject changed, ServedKind? kind, PastState from)
    {
        long time = ChangeKey.TimeOf(at);
        for (int count = 0; count < LaterStatesMax && time > 0 && from.Present is null; count++)
        {
            ApiResult<long> next = await _reader.FindNextAsync(changed, time, from.First, cancellation);
            time = next.Value;
            ApiResult<PastState> state = !next.IsOK ? next.Error
                : time > 0 ? await ReadBeforeAsync(changed, time)
                : await ReadPresentAsync(changed, kind);
            if (state.Error?.Code == 404)
            {
                yield break;
            }

            yield return state;
        }
    }

    private static string Format(DateTimeOffset time) => Rfc3339.InSeconds(time);

    private ValueTask<ApiResult<ChangePage>> ReadAsync(ChangedObject changed, long until) =>
        _reader.ReadObjectAsync(changed, ChangeKey.StampOf(until), since: 0, limit: 1, cancellation);

    /// <summary>If changes after the deletion are missing, the object may have been made again among them.</summary>
    private async ValueTask<ApiResult<PastState>> FindAfterDeletionAsync(
        StoredChange last, ServedKind? kind, Revision first)
    {
        if (last.Date < _horizon && at >= _horizon
            && await FindLaterAsync(last.Object, kind, first) is { Error: not { Code: 404 } } again)
        {
            return again;
        }

        return NotFound(last.Object, $"{last.Record.User} deleted it at {Format(last.Date)}; choose an earlier time");
    }

    private async ValueTask<ApiResult<PastState>> FindLaterAsync(
        ChangedObject changed, ServedKind? kind, Revision first)
    {
        ApiResult<long> next = await _reader.FindNextAsync(changed, ChangeKey.TimeOf(at), first, cancellation);
        if (!next.IsOK)
        {
            return next.Error;
        }

        return next.Value > 0 ? await ReadBeforeAsync(changed, next.Value) : await ReadPresentAsync(changed, kind);
    }

    private async ValueTask<ApiResult<PastState>> ReadBeforeAsync(ChangedObject changed, long time)
    {
        ApiResult<ChangePage> read = await ReadAsync(changed, time);
        if (read.Value?.Changes is not [var next])
        {
            return read.Error ?? StatusErrors.Expired("the history no longer has it");
        }

        if (next.Record.Action == ChangeAction.Created)
        {
            return NotFound(changed, $"it was created at {Format(next.Date)}");
        }

        return await _reader.ReadStatesAsync(next.Record, cancellation) is { } states
            ? new PastState(states.Before)
            : StatusErrors.Expired(ChangePresenter.ExplainMissingStates(next.Record));
    }

    private async ValueTask<ApiResult<PastState>> ReadPresentAsync(ChangedObject changed, ServedKind? kind)
    {
        if (kind is null)
        {
            return NotFound(changed, "the server has no such resource, and the history no such object");
        }

        ApiResult<KeyResult> read =
            await storage.ReadAsync(ObjectKeys.Of(kind.Description, changed.Namespace, changed.Name), cancellation);
        if (read.Value?.Stored is not { } stored)
        {
            return read.Error ?? NotFound(changed, "it does not exist now, and the history has no change of it");
        }

        try
        {
            ApiResult<KubernetesObject> now = await kind.Codec.DecodeAsync(stored.Value, default, cancellation);
            return now.IsOK ? StateOf(changed, now.Value) : now.Error;
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException)
        {
            return StatusErrors.Expired($"its stored value cannot be read: {exception.Message}");
        }
    }

    private ApiResult<PastState> StateOf(ChangedObject changed, KubernetesObject present)
    {
        if (!ChangeRules.IsFollowed(present))
        {
            return new StatusError(404, "NotFound", $"the history does not follow {changed.Resource} like this one");
        }

        if (!IsBackup && present.Metadata.CreationTimestamp is { } created && created > at)
        {
            return NotFound(changed, $"it was created at {Format(created)}");
        }

        byte[] content = RecordedContent.Of(StorageCodec.Encode(present).Span, present.Kind);
        return new PastState(AssignedField.Mark(content, present)) { Present = present };
    }

    private StatusError NotFound(ChangedObject changed, string why)
    {
        string what = $"{changed.Resource} \"{changed.Name}\"";
        string message = IsBackup ? $"the backup has no {what}: serve another moment"
            : at < _horizon ? $"the history cannot tell whether {what} existed at {Format(at)}, because changes before "
                + $"{Format(_horizon)} may be missing: {why}"
            : $"{what} did not exist at {Format(at)}: {why}";
        return new StatusError(404, "NotFound", message);
    }
}
