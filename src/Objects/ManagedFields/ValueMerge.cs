using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.ManagedFields;

/// <summary>Merges an applied configuration into an object (structured-merge-diff, typed/merge.go).</summary>
internal static class ValueMerge
{
    /// <param name="applied">The applied value has passed <see cref="ValueCheck"/>.</param>
    public static JsonElement Of(JsonElement live, JsonElement applied, MergeType type) =>
        JsonValues.Write(json => Write(json, live, applied, type));

    private static void Write(JsonWriter json, JsonElement live, JsonElement applied, MergeType type)
    {
        // A null claims a list or an object that has parts, and leaves them alone.
        bool isMerged = live.ValueKind == applied.ValueKind || applied.ValueKind == JsonValueKind.Null;
        List<ValuePart> left = isMerged ? type.Split(live) : [];
        if (left.Count == 0)
        {
            json.Raw(JsonValues.BytesOf(applied));
            return;
        }

        List<ValuePart> right = type.Split(applied);
        // Stored items with duplicate keys are ambiguous, so none of them is merged.
        Dictionary<string, ValuePart?> stored = [];
        left.ForEach(part => stored[part.Step] = stored.ContainsKey(part.Step) ? null : part);
        bool isList = live.ValueKind == JsonValueKind.Array;
        json.Raw(isList ? "["u8 : "{"u8);
        foreach ((ValuePart part, bool isApplied) in Order(left, right, stored))
        {
            JsonValues.Begin(json, part);
            if (isApplied && stored.GetValueOrDefault(part.Step) is { } old)
            {
                Write(json, old.Value, part.Value, part.Type);
            }
            else
            {
                json.Raw(JsonValues.BytesOf(part.Value));
            }
        }

        json.Raw(isList ? "]"u8 : "}"u8);
    }

    /// <summary>The applied parts keep their order; the others stay as near to their neighbours as they can.</summary>
    private static IEnumerable<(ValuePart Part, bool IsApplied)> Order(
        List<ValuePart> left, List<ValuePart> right, Dictionary<string, ValuePart?> stored)
    {
        HashSet<string> applied = [.. right.Select(static part => part.Step)];
        var shared = new Queue<string>(right.Select(static part => part.Step).Where(stored.ContainsKey));
        for (int l = 0, r = 0; l < left.Count || r < right.Count;)
        {
            if (l < left.Count && !applied.Contains(left[l].Step))
            {
                yield return (left[l++], false);
            }
            else if (l < left.Count && (r == right.Count || (shared.Count > 0 && shared.Peek() != left[l].Step)))
            {
                // The item is emitted at its position in the applied list.
                l++;
            }
            else
            {
                // With no shared part left, this stored one has already been emitted.
                l += l < left.Count && (shared.Count == 0 || left[l].Step == right[r].Step) ? 1 : 0;
                if (shared.Count > 0 && shared.Peek() == right[r].Step)
                {
                    shared.Dequeue();
                }

                yield return (right[r++], true);
            }
        }
    }
}
