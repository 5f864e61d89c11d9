using System.Text.Json;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Requests;
using Keelson.Client.History;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Turns records into what one user may see of them. The right to the change log shows who changed which object; the
/// diff also takes the right to read that object.
/// </summary>
internal sealed class ChangePresenter(ChangeReader reader, ChangeLogRights rights, ApiCall call)
{
    /// <summary>The beginning of a deletion is looked for among so many of an object's changes.</summary>
    private const int DeletionChangesMax = 20;

    public static readonly JsonDocumentOptions Parsing = new() { MaxDepth = JsonObjectReader.OuterOptions.MaxDepth };

    public static string ExplainMissingStates(ChangeRecord record) => record.EncryptedAs.Length > 0
        ? "the content was encrypted with a key that the server no longer has"
        : "the content was not recorded, for lack of room or because it was unreadable";

    public async ValueTask<ChangeEntry> DescribeAsync(StoredChange change)
    {
        (ChangedObject changed, long time, Revision revision, ChangeRecord record) = change;
        string action = record.Action.ToString().ToLowerInvariant();
        var entry = new ChangeEntry(
            ChangeKey.ToDate(time), revision.Value, action, changed.Resource, changed.Namespace, changed.Name)
        {
            Kind = record.Kind,
            User = record.User,
            Manager = record.Manager,
            Subresource = record.Subresource,
            IsController = record.Source == ChangeSource.Controllers,
        };
        ApiResult<Revision> first = await rights.FindFirstReadableAsync(changed);
        if (!first.IsOK || revision < first.Value)
        {
            string right = $"the diff takes the right to get {changed.Resource}";
            return entry with
            {
                Omitted = first.Error switch
                {
                    null => $"{right} in all namespaces, since it is from an earlier namespace of this name",
                    { Code: 403 } => right,
                    var error => error.Message,
                },
            };
        }

        if (await reader.ReadStatesAsync(record, call.Cancellation) is not { } states)
        {
            return entry with { Omitted = ExplainMissingStates(record) };
        }

        entry = entry with { RestoreAt = await FindRestoreTimeAsync(change) };
        using FlowTurn turn = await call.Turns.TakeAsync();
        return WithDiff(entry, states);
    }

    /// <summary>Whether the object has an owner that replaces it after a deletion.</summary>
    private static bool HasController(JsonElement? value) =>
        value is { } found && found.TryGetProperty("metadata"u8, out JsonElement metadata)
        && metadata.TryGetProperty("ownerReferences"u8, out JsonElement owners)
        && owners.EnumerateArray().Any(static owner =>
            owner.TryGetProperty("controller"u8, out JsonElement flag) && flag.ValueKind == JsonValueKind.True);

    /// <summary>
    /// A namespace is empty when it is finally deleted, and a StatefulSet may have lost its claims. For those, the
    /// moment before the request counts.
    /// </summary>
    private async ValueTask<string?> FindRestoreTimeAsync(StoredChange change)
    {
        if (change.Record.Action is not (ChangeAction.Deleting or ChangeAction.Deleted)
            || change.Object.Resource == ChangedObject.Secrets)
        {
            return null;
        }

        if (change.Object.Resource is ChangedObject.Namespaces or ChangedObject.StatefulSets)
        {
            ApiResult<ChangePage> read = await reader.ReadObjectAsync(
                change.Object, ChangeKey.StampOf(change.Time - 1), since: 0, DeletionChangesMax, call.Cancellation);
            change = read.Value?.Changes.TakeWhile(static each => each.Record.Action != ChangeAction.Deleted)
                .LastOrDefault(static each => each.Record.Action == ChangeAction.Deleting) ?? change;
        }

        return ChangeKey.ToDate(change.Time - 1)
            .ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
    }

    private static ChangeEntry WithDiff(ChangeEntry entry, ObjectStates states)
    {
        try
        {
            using JsonDocument? before = states.Before.IsEmpty ? null : JsonDocument.Parse(states.Before, Parsing);
            using JsonDocument? after = states.After.IsEmpty ? null : JsonDocument.Parse(states.After, Parsing);
            return entry with
            {
                Fields = before is null || after is null ? [] : FieldSummary.Of(before.RootElement, after.RootElement),
                Diff = YamlDiff.Of(before?.RootElement, after?.RootElement),
                RestoreAt = HasController(before?.RootElement) ? null : entry.RestoreAt,
            };
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException
            or InvalidOperationException)
        {
            return entry with { Omitted = $"the content cannot be shown: {exception.Message}" };
        }
    }
}
