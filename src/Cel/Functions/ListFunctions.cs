using Keelson.Cel.Costs;
using static Keelson.Cel.Functions.Library;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>Kubernetes' functions of lists (apiserver, pkg/cel/library/lists.go), and CEL's of sets.</summary>
internal static class ListFunctions
{
    public static IEnumerable<Overload> All()
    {
        CallCost pass = KubernetesCosts.Traversal;
        CelValue[] zeros = [new CelInt(0), new CelUint(0), new CelDouble(0), new CelDuration(0)];
        return
        [
            .. OrderedTypes.Select(type => Member("isSorted", [T.ListOf(type), T.Bool], IsSorted, pass)),
            .. OrderedTypes.Select(type => Member("min", [T.ListOf(type), type], static x => Extreme(x, -1), pass)),
            .. OrderedTypes.Select(type => Member("max", [T.ListOf(type), type], static x => Extreme(x, 1), pass)),
            .. zeros.Select(zero => Member("sum", [T.ListOf(zero.Type), zero.Type], x => Sum(x, zero), pass)),
            Member("indexOf", [ListOfA, A, T.Int], static x => new CelInt(x.List(0).IndexOf(x[1], x.Tracker)), pass),
            Member("lastIndexOf", [ListOfA, A, T.Int], LastIndexOf, pass),
            Global(
                "sets.contains", [ListOfA, ListOfA, T.Bool],
                static x => CelBool.Of(HasAll(x.List(0), x.List(1), x.Tracker)), CallCosts.Sets(1)),
            Global(
                "sets.equivalent", [ListOfA, ListOfA, T.Bool],
                static x =>
                    CelBool.Of(HasAll(x.List(0), x.List(1), x.Tracker) && HasAll(x.List(1), x.List(0), x.Tracker)),
                CallCosts.Sets(2)),
            Global(
                "sets.intersects", [ListOfA, ListOfA, T.Bool],
                static x => CelBool.Of(Found(x.List(1), x.List(0), x.Tracker).Contains(true)), CallCosts.Sets(1)),
        ];
    }

    private static bool HasAll(CelList list, CelList sought, CostTracker tracker) =>
        !Found(list, sought, tracker).Contains(false);

    private static IEnumerable<bool> Found(
        CelList list, CelList sought, CostTracker tracker) => sought.Items.Select(item =>
    {
        tracker.Work(1);
        return list.IndexOf(item, tracker) >= 0;
    });

    private static CelValue IsSorted(Operands x)
    {
        CelValue? before = null;
        foreach (CelValue item in x.List(0).Items)
        {
            if (!ValueOrder.IsOrdered(item) || (before is not null && ValueOrder.Compare(before, item) > 0))
            {
                return ValueOrder.IsOrdered(item) ? CelBool.False : CelError.For(item);
            }

            before = item;
        }

        return CelBool.True;
    }

    private static CelValue Extreme(Operands x, int sign)
    {
        CelValue? best = null;
        foreach (CelValue item in x.List(0).Items)
        {
            if (!ValueOrder.IsOrdered(item))
            {
                return CelError.For(item);
            }

            if (best is null || Math.Sign(ValueOrder.Compare(item, best) ?? 0) == sign)
            {
                best = item;
            }
        }

        return best ?? new CelError($"{(sign < 0 ? "min" : "max")} called on empty list");
    }

    private static CelValue Sum(Operands x, CelValue sum)
    {
        for (int index = 0; index < x[0].Size && sum is not CelError; index++)
        {
            sum = Operators.Add(sum, x.List(0)[index], x.Tracker);
        }

        return sum;
    }

    private static CelInt LastIndexOf(Operands x)
    {
        int index = x.List(0).Count - 1;
        while (index >= 0 && !x.List(0)[index].IsEqualTo(x[1], x.Tracker))
        {
            index--;
        }

        return new CelInt(index);
    }
}
