using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// Removes what a manager applied last time and nobody owns any more, in three steps, between which the values can be
/// converted to the versions that managers use (structured-merge-diff, merge/update.go: prune; typed/remove.go).
/// </summary>
/// <param name="keepsEmptied">
/// An object or list that loses its last part, but still has a manager, stays empty instead of becoming null. Custom
/// objects need that: Kubernetes 1.34 refuses the null unless it is allowed or replaced by a default, and dropping it
/// would change their meaning.
/// </param>
internal sealed class Pruning(bool keepsEmptied)
{
    /// <summary>Step 1: removes everything that the manager applied last time.</summary>
    public JsonElement RemoveApplied(JsonElement merged, FieldSet last, MergeType type) =>
        Remove(merged, ValueFields.WithParents(last, type), type);

    /// <summary>Step 2: restores what some manager owns.</summary>
    public JsonElement Restore(JsonElement merged, JsonElement pruned, FieldSet owned, MergeType type) =>
        Remove(merged, Lost(merged, pruned, type).Except(ValueFields.WithParents(owned, type)), type);

    /// <summary>Step 3: restores what was only removed along with its parent, such as defaults.</summary>
    public JsonElement RestoreDangling(JsonElement merged, JsonElement pruned, FieldSet last, MergeType type) =>
        Remove(merged, Lost(merged, pruned, type).Intersect(ValueFields.WithParents(last, type)), type);

    private static FieldSet Lost(JsonElement merged, JsonElement pruned, MergeType type)
    {
        FieldSet all = ValueFields.WithParents(ValueFields.Of(merged, type), type);
        // A list that was emptied is still there, like the null that it stands for.
        FieldSet kept = ValueFields.Of(pruned, type, hasEmptyLists: true).Intersect(all);
        return all.Except(ValueFields.WithParents(kept, type));
    }

    private JsonElement Remove(JsonElement value, FieldSet paths, MergeType type) =>
        JsonValues.Write(json => Write(json, value, paths, type));

    private void Write(JsonWriter json, JsonElement value, FieldSet paths, MergeType type)
    {
        if (paths.IsEmpty || !type.IsGranular(value))
        {
            json.Raw(JsonValues.BytesOf(value));
            return;
        }

        List<ValuePart> kept = type.Split(value).FindAll(part => !paths[part.Step].IsMember);
        if (kept.Count == 0 && (!keepsEmptied || type.Schema is { IsNullable: true } or { Default: not null }))
        {
            json.Null();
            return;
        }

        bool isList = value.ValueKind == JsonValueKind.Array;
        json.Raw(isList ? "["u8 : "{"u8);
        foreach (ValuePart part in kept)
        {
            JsonValues.Begin(json, part);
            Write(json, part.Value, paths[part.Step], part.Type);
        }

        json.Raw(isList ? "]"u8 : "}"u8);
    }
}
