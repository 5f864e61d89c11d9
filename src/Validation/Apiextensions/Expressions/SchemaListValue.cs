using Keelson.Cel.Values;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>A list with a schema. Sets and keyed lists are equal in any order, and + merges them.</summary>
internal sealed class SchemaListValue : CelList
{
    private readonly SchemaView _view;

    /// <summary>Null if the list was made by +.</summary>
    private readonly DocumentList? _source;
    private CelValue?[]? _items;

    public SchemaListValue(DocumentList source, SchemaView view) =>
        (_source, _view, Count) = (source, view, source.Elements.Count);

    private SchemaListValue(CelValue[] items, SchemaView view) => (_items, _view, Count) = (items, view, items.Length);

    public override int Count { get; }

    private bool IsOrdered => _view.Schema.ListType == ListType.Atomic;

    public override CelValue this[int index] => (_items ??= new CelValue?[Count])[index] ??=
        SchemaValues.Wrap(
            _source?.Elements[index] ?? DocumentScalar.Null, _view.Element ?? SchemaView.Of(Schema.Anything));

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        if (IsOrdered || other is not CelList list || list.Count != Count)
        {
            return base.IsEqualTo(other, tracker);
        }

        // Both ways, since a list that an expression made can have an item twice.
        return HasAll(this, list) && HasAll(list, this);

        bool HasAll(CelList all, CelList sought)
        {
            Dictionary<string, CelList> byKey = all.Items.GroupBy(item => KeyOf(item, tracker))
                .ToDictionary(static group => group.Key, Of);
            return sought.Items.All(item => byKey.GetValueOrDefault(KeyOf(item, tracker))?.IndexOf(item, tracker) >= 0);
        }
    }

    /// <summary>An item of the other list takes the place of the one with its key, or goes to the end.</summary>
    public override CelList Concat(CelList other, CostTracker tracker)
    {
        if (IsOrdered)
        {
            return base.Concat(other, tracker);
        }

        List<CelValue> items = [.. Items];
        ILookup<string, int> positions = Enumerable.Range(0, Count + other.Count)
            .ToLookup(index => KeyOf(index < Count ? this[index] : other[index - Count], tracker));
        items.AddRange(other.Items);
        var isMerged = new bool[items.Count];
        foreach (IGrouping<string, int> group in positions)
        {
            foreach (int index in group.Where(index => index >= Count))
            {
                int first = group.First(before => _view.Schema.ListType == ListType.Map || IsSame(before, index));
                (items[first], isMerged[index]) = (items[index], first != index);
            }
        }

        return new SchemaListValue([.. items.Where((_, index) => !isMerged[index])], _view);

        bool IsSame(int left, int right) => left == right || items[left].IsEqualTo(items[right], tracker);
    }

    /// <summary>
    /// Equal items have the same key. Lists and maps, which a set can contain too, all share one key.
    /// </summary>
    private string KeyOf(CelValue item, CostTracker meter)
    {
        meter.AllocateValues(1);
        return _view.Schema.ListType == ListType.Set ? TextOf(item, meter) : string.Concat(
            _view.Schema.ListKeys.Select(
                name => TextOf((item as CelMap)?.Find(new CelString(PropertyNames.Escape(name) ?? name)), meter)));
    }

    private static string TextOf(CelValue? value, CostTracker meter)
    {
        string text = value is CelTimestamp time ? $"{time.Nanoseconds}" : value?.ToString() ?? "";
        meter.AllocateText(16 + text.Length);
        return $"{text.Length}{(value is CelString ? '"' : ':')}{text}";
    }
}
