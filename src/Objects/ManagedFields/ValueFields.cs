using System.Text.Json;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.ManagedFields;

/// <summary>The paths that a value has (structured-merge-diff, typed: tofieldset.go, reconcile_schema.go).</summary>
internal static class ValueFields
{
    /// <summary>
    /// What applying a value claims: its leaves, the items of its lists and the entries of its maps. A declared field
    /// that has parts is not claimed itself.
    /// </summary>
    /// <param name="hasEmptyLists">Whether empty lists count too, which nobody can claim.</param>
    public static FieldSet Of(JsonElement value, MergeType type, bool hasEmptyLists = false) => !type.IsGranular(value)
        ? FieldSet.Leaf
        : FieldSet.Of(
            isMember: hasEmptyLists && value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 0,
            type.SplitSorted(value).ConvertAll(part => (part.Step, Of(part, type, hasEmptyLists))));

    /// <summary>Adds the declared fields that lie on the way to the set's paths.</summary>
    public static FieldSet WithParents(FieldSet set, MergeType type) => set.Map(
        set.IsMember,
        type,
        static (step, below, type) => PathSteps.NameOf(step) is not { } name
            ? WithParents(below, type.Item)
            : WithParents(below, type.Member(name)).WithMember(below.IsMember || type.Declares(name)));

    /// <summary>
    /// Whoever owned a part of a value that the schema has since made atomic now owns the whole value.
    /// </summary>
    public static FieldSet Fit(FieldSet set, MergeType type) =>
        type.Schema is null || set.Children.IsEmpty ? set
        : (type.Schema.Type == SchemaType.Array ? type.IsAtomicList : type.IsAtomicObject) ? FieldSet.Leaf
        : set.Map(
            set.IsMember,
            type,
            static (step, below, type) => below.Children.IsEmpty
                ? below
                : Fit(below, PathSteps.NameOf(step) is { } name ? type.Member(name) : type.Item));

    private static FieldSet Of(ValuePart part, MergeType parent, bool hasEmptyLists)
    {
        FieldSet below = part.Duplicates is null ? Of(part.Value, part.Type, hasEmptyLists) : FieldSet.Leaf;
        bool isEmptyObject = part.Value.ValueKind == JsonValueKind.Object && part.Value.GetPropertyCount() == 0;
        return below.WithMember(below.IsMember || part.Name is null || isEmptyObject || !parent.Declares(part.Name));
    }
}
