using System.Numerics;
using Keelson.Cel.Costs;
using static Keelson.Cel.Functions.Library;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>CEL's extension for lists, in its version 3 (cel-go, ext/lists.go).</summary>
internal static class ListExtension
{
    public static IEnumerable<Overload> All() =>
    [
        Member("slice", [ListOfA, T.Int, T.Int, ListOfA], Slice, CallCosts.Slice),
        Member("flatten", [T.ListOf(ListOfA), ListOfA], Flatten, CallCosts.Flatten) with { TakesAnything = true },
        Member("flatten", [T.AnyList, T.Int, T.AnyList], Flatten, CallCosts.Flatten),
        Global("lists.range", [T.Int, T.ListOf(T.Int)], Range, CallCosts.Range),
        Member("reverse", [ListOfA, ListOfA], static x => CelList.Of(x.List(0).Items.Reverse()), CallCosts.Reverse),
        Member("distinct", [ListOfA, ListOfA], Distinct, CallCosts.Pairs(ofTexts: false)),
        .. OrderedTypes.Select(static type => Sorting("sort", [T.ListOf(type), T.ListOf(type)], type)),
        .. OrderedTypes.Select(
            static type => Sorting("@sortByAssociatedKeys", [ListOfA, T.ListOf(type), ListOfA], type)),
    ];

    private static Overload Sorting(string function, T[] signature, T key) =>
        Member(function, signature, Sort,
            CallCosts.Pairs(key == T.String || key == T.Bytes)) with
        { TakesAnything = true };

    private static CelValue Slice(Operands x)
    {
        (CelList list, long start, long end) = (x.List(0), x.Int(1), x.Int(2));
        string? error = start < 0 || end < 0 ? "negative indexes not supported"
            : start > end ? "start index must be less than or equal to end index"
            : end > list.Count ? $"list is length {list.Count}"
            : null;
        return error is null
            ? CelList.Of(list.Items.Take((int)start..(int)end))
            : new CelError($"cannot slice({start}, {end}), {error}");
    }

    private static CelList Range(Operands x)
    {
        x.Tracker.AllocateValues(Math.Max(x.Int(0), 0));
        return CelList.Of(Enumerable.Range(0, (int)Math.Max(x.Int(0), 0)).Select(static index => new CelInt(index)));
    }

    private static CelValue Flatten(Operands x)
    {
        long levels = x.Count == 1 ? 1 : x.Int(1);
        if (x[0] is not CelList list || levels < 0)
        {
            return levels < 0
                ? new CelError("level must be non-negative")
                : CelError.NoOverloadOf($"{x[0].Type.Name}.flatten()");
        }

        List<CelValue> flat = [];
        Flatten(list, levels, flat, x.Tracker);
        return new CelList.Built(flat);
    }

    private static void Flatten(CelList list, long levels, List<CelValue> flat, CostTracker tracker)
    {
        for (int index = 0; index < list.Count; index++)
        {
            CelValue item = list[index];
            tracker.Descend();
            if (item is CelList inner && levels > 0)
            {
                Flatten(inner, levels - 1, flat, tracker);
            }
            else
            {
                flat.Add(item);
            }
        }
    }

    private static CelList.Built Distinct(Operands x)
    {
        List<CelValue> items = [];
        var distinct = new CelList.Built(items);
        foreach (CelValue item in x.List(0).Items)
        {
            if (distinct.IndexOf(item, x.Tracker) < 0)
            {
                items.Add(item);
            }
        }

        return distinct;
    }

    /// <summary>The last operand has the sort keys; it may also be the list itself.</summary>
    private static CelValue Sort(Operands x)
    {
        if (x[0] is not CelList list || x[^1] is not CelList keys)
        {
            return Unsupported(x.Count == 1 ? "sort" : "@sortByAssociatedKeys", x[0]);
        }

        x.Tracker.Work(keys.Items.Sum(static key => 4 + key.Size / 32) * (1 + BitOperations.Log2((uint)keys.Count)));
        return keys.Count == 0 ? list
            : !ValueOrder.IsOrdered(keys[0]) ? new CelError("list elements must be comparable")
            : keys.Items.Any(key => key.Type != keys[0].Type) ? new CelError("list elements must have the same type")
            : CelList.Of(Enumerable.Range(0, list.Count)
                .OrderBy(index => keys[index], Comparer<CelValue>.Create(Order)).Select(index => list[index]));

        // NaN comes first: a sort needs a total order.
        static int Order(CelValue left, CelValue right) =>
            ValueOrder.Compare(left, right) ?? ((CelDouble)left).Value.CompareTo(((CelDouble)right).Value);
    }
}
