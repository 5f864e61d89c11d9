using System.Text.Json;
using Keelson.ApiServer.History;
using Keelson.ApiServer.Requests;
using Keelson.Client.History;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Turns records into what one user may see of them. The right to the history shows who changed which object; the diff
/// also takes the right to read that object.
/// </summary>
internal sealed class ChangePresenter(ChangeReader reader, ApiCall call)
{
    public static readonly JsonDocumentOptions Parsing = new() { MaxDepth = JsonObjectReader.OuterOptions.MaxDepth };

    /// <summary>Null if the user may read the object.</summary>
    public ValueTask<StatusError?> AuthorizeAsync(ChangedObject changed) => call.Authorize(
        call.User,
        call.Info with
        {
            Verb = "get",
            Group = changed.Group,
            Version = "*",
            Resource = changed.Plural,
            Namespace = changed.Scope,
            Name = changed.Name,
            IsCollection = false,
            FieldSelector = "",
        },
        call.Cancellation);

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
        if (await AuthorizeAsync(changed) is not null)
        {
            return entry with { Omitted = $"the diff takes the right to get {changed.Resource}" };
        }

        if (await reader.ReadStatesAsync(record, call.Cancellation) is not { } states)
        {
            return entry with { Omitted = ExplainMissingStates(record) };
        }

        using FlowTurn turn = await call.Turns.TakeAsync();
        return WithDiff(entry, states);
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
            };
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException
            or InvalidOperationException)
        {
            return entry with { Omitted = $"the content cannot be shown: {exception.Message}" };
        }
    }
}
