using System.Collections;
using System.Runtime.InteropServices;
using Keelson.Objects.Tables;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// Finds the same <see cref="FieldChanges"/> in generated classes as in their JSON, without encoding them. One walk
/// serves all types through their generated <see cref="IFieldValues"/>, which keeps the program small.
/// </summary>
internal static class TypedDiff
{
    private static readonly FieldChanges RemovedValue = new(FieldSet.Empty, FieldSet.Leaf);

    /// <summary>Takes values as <see cref="IFieldValues.ValueAt"/> returns them.</summary>
    public static FieldChanges Between(object? before, object? after, ValueLayout layout)
    {
        if (ReferenceEquals(before, after))
        {
            return FieldChanges.None;
        }

        // Walking an object finds out whether it is equal. Items would need their steps first, which cost more.
        bool isObject = layout is { IsGranular: true, Shape: FieldShape.Single };
        if (!isObject && TypedEquality.AreEqual(before, after, layout))
        {
            return FieldChanges.None;
        }

        var changes = new ChangesBelow();
        if (isObject)
        {
            CompareFields(before as IFieldValues, after as IFieldValues, layout, ref changes);
        }
        else if (layout.IsGranular)
        {
            CompareItems(ItemsOf(before, layout), ItemsOf(after, layout), layout.Item, ref changes);
        }

        // Without changes below, a granular value differs only if it was or became null.
        return !changes.IsEmpty ? changes.Finish(isAdded: before is null, isRemoved: after is null)
            : after is null ? RemovedValue
            : layout.IsGranular && before?.GetType() == after.GetType() ? FieldChanges.None
            : FieldChanges.OtherValue;
    }

    private static void CompareFields(
        IFieldValues? left, IFieldValues? right, ValueLayout layout, ref ChangesBelow changes)
    {
        foreach (ValueLayout field in layout.Fields)
        {
            changes.Add(field.Step, Between(left?.ValueAt(field.Index), right?.ValueAt(field.Index), field));
        }
    }

    private static void CompareItems(
        Span<KeyedItem> left, Span<KeyedItem> right, ValueLayout layout, ref ChangesBelow changes)
    {
        while (left.Length + right.Length > 0)
        {
            bool isLeft = right.IsEmpty || (!left.IsEmpty && string.CompareOrdinal(left[0].Step, right[0].Step) < 0);
            string step = (isLeft ? left : right)[0].Step;
            Span<KeyedItem> old = Take(ref left, step);
            Span<KeyedItem> next = Take(ref right, step);
            changes.Add(step, old.Length > 1 || next.Length > 1
                ? BetweenDuplicates(old.ToArray(), next.ToArray(), layout)
                : Between(old.IsEmpty ? null : old[0].Value, next.IsEmpty ? null : next[0].Value, layout));
        }
    }

    /// <summary>Items with equal keys are owned as one value.</summary>
    private static FieldChanges BetweenDuplicates(KeyedItem[] before, KeyedItem[] after, ValueLayout layout)
    {
        static object[] ValuesOf(KeyedItem[] items) => Array.ConvertAll(items, static item => item.Value);
        FieldSet AllOf(KeyedItem[] items) =>
            items is [var only] ? Between(null, only.Value, layout).Set : FieldSet.Of(items.Length > 0, null);

        return before.Length <= 1 || after.Length <= 1 ? new FieldChanges(AllOf(after), AllOf(before))
            : TypedEquality.HaveEqualItems(ValuesOf(before), ValuesOf(after), layout) ? FieldChanges.None
            : FieldChanges.OtherValue;
    }

    /// <summary>Removes and returns the leading items that have a step.</summary>
    private static Span<KeyedItem> Take(scoped ref Span<KeyedItem> items, string step)
    {
        int count = 0;
        while (count < items.Length && items[count].Step == step)
        {
            count++;
        }

        Span<KeyedItem> taken = items[..count];
        items = items[count..];
        return taken;
    }

    /// <summary>The items of a list or the entries of a map, in the order of their steps.</summary>
    private static KeyedItem[] ItemsOf(object? value, ValueLayout layout)
    {
        KeyedItem[] items = value is ICollection all ? new KeyedItem[all.Count] : [];
        IDictionaryEnumerator? entry = (value as IDictionary)?.GetEnumerator();
        for (int index = 0; index < items.Length; index++)
        {
            object item = (entry?.MoveNext() == true ? entry.Value : ((IList)value!)[index]) ?? IFieldValues.Null;
            string step = entry is null ? PathSteps.OfItem(item, layout) : PathSteps.OfField((string)entry.Key);
            items[index] = new KeyedItem(step, index, item);
        }

        items.AsSpan().Sort(static (left, right) =>
            string.CompareOrdinal(left.Step, right.Step) is not 0 and var order ? order : left.Index - right.Index);
        return items;
    }

    private readonly record struct KeyedItem(string Step, int Index, object Value);

    /// <summary>The changes below one value, added in the order of their steps.</summary>
    [StructLayout(LayoutKind.Auto)]
    private struct ChangesBelow
    {
        private List<(string Step, FieldSet Set)>? _set;
        private List<(string Step, FieldSet Set)>? _removed;

        public readonly bool IsEmpty => _set is null && _removed is null;

        public void Add(string step, FieldChanges below)
        {
            if (!below.Set.IsEmpty)
            {
                (_set ??= []).Add((step, below.Set));
            }

            if (!below.Removed.IsEmpty)
            {
                (_removed ??= []).Add((step, below.Removed));
            }
        }

        public readonly FieldChanges Finish(bool isAdded, bool isRemoved) =>
            new(FieldSet.Of(isAdded, _set), FieldSet.Of(isRemoved, _removed));
    }
}
