using System.Text.Json;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Client.History;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// The resource changes.history.keelson (docs/kubernetes/history.md). It is authorized and audited like any other, but
/// discovery does not list it: programs that read every resource would copy the change log as if it were objects.
/// </summary>
/// <param name="changeLog">Null if no change log is kept.</param>
internal sealed class ChangeLogApi(ObjectStorage storage, KindCatalog kinds, ChangeLogTrimmer? changeLog)
{
    private static readonly StatusError TurnedOff = StatusErrors.NoSuchPath with
    {
        Message = "this API server keeps no history: start it with --history-retention 24h",
    };

    private static readonly StatusError OnlyObjects = StatusErrors.NoSuchPath with
    {
        Message = "this API server shows a backup, and lists no changes: --at 0s prints the objects of the backup",
    };

    private readonly ChangeReader _reader = new(storage);

    /// <inheritdoc cref="PastStates.IsBackup"/>
    public bool IsBackup { get; init; }

    /// <summary>Null if the request is for another resource.</summary>
    public ValueTask<Response?> HandleAsync(ApiCall call) => call.Info switch
    {
        { Group: not ChangeList.Group } => default,
        not { Version: ChangeList.Version, Resource: ChangeList.Resource, IsCollection: true } =>
            new(StatusErrors.NoSuchPath),
        { Verb: not ("list" or "watch") } => new(StatusErrors.MethodNotAllowed),
        // Otherwise a right to one name, which a field selector satisfies, would open the whole change log.
        { FieldSelector.Length: > 0 } => new(StatusErrors.BadRequest("changes are selected by resource and name")),
        _ => changeLog is null && !IsBackup ? new(TurnedOff) : ReadAsync(call),
    };

    private static string? NoteOn(ChangeLogBudget budget)
    {
        string limit = $"the history is limited to {ChangeLogBudget.InMebibytes(budget.Bytes)}";
        if (budget.Bytes < budget.BytesMax)
        {
            return $"the store or its disk is nearly full, so {limit}";
        }

        return budget.IsExternal
            ? $"the store is external, so {limit} (--history-size), "
                + "and lacks what other API servers than Keelson's write there"
            : null;
    }

    private async ValueTask<Response?> ReadAsync(ApiCall call)
    {
        ServedKinds served = kinds.Current;
        var rights = new ChangeLogRights(storage, call);
        ApiResult<ChangeQuery> read = ChangeQuery.Read(call, served);
        // A right in one namespace does not reach cluster-scoped objects.
        ApiResult<Revision> first = read.IsOK ? await rights.FindFirstKnownAsync(read.Value.Scope) : read.Error;
        if (!first.IsOK)
        {
            return first.Error;
        }

        ChangeQuery query = read.Value! with { First = first.Value };
        if (call.Info.Verb == "watch" || query.At is not { } at)
        {
            return IsBackup ? OnlyObjects
                : call.Info.Verb == "watch" ? await WatchAsync(call, query)
                : await ListAsync(call, query, rights, changeLog!);
        }

        var states = new PastStates(storage, at, call.Cancellation) { IsBackup = IsBackup };
        if (!IsBackup && await states.StartAsync(changeLog!) is { } error)
        {
            return error;
        }

        return query.Object is null
            ? await new PastNamespace(storage, call, query, served, states).ReadAsync()
            : await new PastObject(storage, call, query, served, states).ReadAsync();
    }

    private async ValueTask<Response> WatchAsync(ApiCall call, ChangeQuery query)
    {
        ApiResult<CurrentRevision> now = await storage.ReadRevisionAsync(call.Cancellation);
        return (call.ReadVersion(out Revision after) ?? now.Error) is { } error
            ? error
            : new ChangeWatch(storage, call, query, after.Value > 0 ? after : now.Value!.Revision);
    }

    private async ValueTask<Response> ListAsync(
        ApiCall call, ChangeQuery query, ChangeLogRights rights, ChangeLogTrimmer kept)
    {
        ApiResult<ChangePage> read = query.Object is { } changed
            ? await _reader.ReadObjectAsync(changed, query.Position, query.Since, query.Limit, call.Cancellation)
            : await _reader.ReadIndexesAsync(query, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        // The horizons are read after the changes, so that they cover what was trimmed meanwhile.
        DateTimeOffset since = default;
        foreach (ChangeSource source in query.Sources)
        {
            ApiResult<DateTimeOffset> horizon = await kept.ReadHorizonAsync(source, call.Cancellation);
            if (!horizon.IsOK)
            {
                return horizon.Error;
            }

            if (horizon.Value > since)
            {
                since = horizon.Value;
            }
        }

        var presenter = new ChangePresenter(_reader, rights, call);
        List<ChangeEntry> items = [];
        // The clocks of two masters may disagree; revisions do not.
        foreach (StoredChange change in read.Value.Changes.Where(change => change.Revision >= query.First)
            .OrderByDescending(static change => change.Revision.Value))
        {
            items.Add(await presenter.DescribeAsync(change));
        }

        var list = new ChangeList(items, $"{read.Value.Revision.Value}")
        {
            Continue = read.Value.Next is { } next ? ChangeQuery.TokenOf(next) : null,
            CompleteSince = since,
            Note = NoteOn(kept.Budget),
        };
        return new DocumentResponse(JsonSerializer.SerializeToUtf8Bytes(list, HistoryJson.Default.ChangeList));
    }
}
