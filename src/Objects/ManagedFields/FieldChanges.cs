using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.Objects.ManagedFields;

/// <summary>How two states of an object differ (structured-merge-diff, typed/compare.go).</summary>
/// <param name="Set">The paths that were added or got another value.</param>
/// <param name="Removed">The paths that are gone.</param>
internal sealed record FieldChanges(FieldSet Set, FieldSet Removed)
{
    public static readonly FieldChanges None = new(FieldSet.Empty, FieldSet.Empty);

    public static readonly FieldChanges OtherValue = new(FieldSet.Leaf, FieldSet.Empty);

    /// <summary>Compares objects of one kind and version.</summary>
    public static FieldChanges Between(KubernetesObject before, KubernetesObject after) =>
        after is IFieldValues && !after.Kind.HasJsonByHand && before.Kind == after.Kind
            ? TypedDiff.Between(before, after, ValueLayout.Of(after.Kind))
            : BetweenJson(before, after);

    /// <summary>Finds the changes for any kind, by way of JSON.</summary>
    public static FieldChanges BetweenJson(KubernetesObject before, KubernetesObject after)
    {
        var output = new PooledBuffer();
        try
        {
            JsonValues.WriteFields(new JsonWriter(output), before);
            int middle = output.Length;
            JsonValues.WriteFields(new JsonWriter(output), after);
            using JsonDocument left = JsonDocument.Parse(output.WrittenMemory[..middle], JsonValues.Options);
            using JsonDocument right = JsonDocument.Parse(output.WrittenMemory[middle..], JsonValues.Options);
            return Between(left.RootElement, right.RootElement, MergeType.Of(after.Kind.Schema));
        }
        finally
        {
            output.Release();
        }
    }

    /// <summary>Parts with equal bytes are skipped.</summary>
    public static FieldChanges Between(JsonElement before, JsonElement after, MergeType type)
    {
        if (JsonValues.BytesOf(before).SequenceEqual(JsonValues.BytesOf(after)))
        {
            return None;
        }

        (List<ValuePart> left, List<ValuePart> right) = (type.SplitSorted(before), type.SplitSorted(after));
        if (left.Count + right.Count == 0)
        {
            return JsonValues.AreEqual(before, after) ? None : OtherValue;
        }

        List<(string Step, FieldSet Set)> set = [];
        List<(string Step, FieldSet Set)> removed = [];
        for (int l = 0, r = 0; l < left.Count || r < right.Count;)
        {
            int order = l == left.Count ? 1
                : r == right.Count ? -1
                : string.CompareOrdinal(left[l].Step, right[r].Step);
            (ValuePart? old, ValuePart? next) = (order <= 0 ? left[l++] : null, order >= 0 ? right[r++] : null);
            FieldChanges changes = Between(old, next);
            if (!ReferenceEquals(changes, None))
            {
                set.Add(((old ?? next)!.Step, changes.Set));
                removed.Add(((old ?? next)!.Step, changes.Removed));
            }
        }

        bool isOtherType = before.ValueKind != after.ValueKind
            && before.ValueKind != JsonValueKind.Null && after.ValueKind != JsonValueKind.Null;
        return new FieldChanges(FieldSet.Of(isOtherType, set), FieldSet.Of(isMember: false, removed));
    }

    public FieldChanges Through(FieldFilter filter) => new(filter.Apply(Set), filter.Apply(Removed));

    private static FieldChanges Between(ValuePart? before, ValuePart? after) => (before, after) switch
    {
        ({ Duplicates: null }, { Duplicates: null }) => Between(before.Value, after.Value, after.Type),
        ({ Duplicates: { } left }, { Duplicates: { } right }) => JsonValues.AreEqual(left, right) ? None : OtherValue,
        _ => new FieldChanges(AllOf(after), AllOf(before)),
    };

    private static FieldSet AllOf(ValuePart? part) => part is null ? FieldSet.Empty
        : part.Duplicates is not null || !part.Type.IsGranular(part.Value) ? FieldSet.Leaf
        : FieldSet.Of(
            isMember: true, part.Type.SplitSorted(part.Value).ConvertAll(static below => (below.Step, AllOf(below))));
}
