using static Keelson.Cel.Functions.Library;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>Values that may be missing (cel-go, cel/library.go).</summary>
internal static class OptionalFunctions
{
    public static IEnumerable<Overload> All()
    {
        T optional = T.OptionalOf(A);
        T map = T.MapOf(B, A);
        return
        [
            Global("optional.of", [A, optional], static x => new CelOptional(x[0])),
            Global("optional.ofNonZeroValue", [A, optional], static x => new CelOptional(x[0].IsZero ? null : x[0])),
            Global("optional.none", [optional], static _ => CelOptional.None),
            Member("value", [optional, A],
                static x => x.As<CelOptional>(0).Value ?? new CelError("optional.none() dereference")),
            Member("hasValue", [optional, T.Bool], static x => CelBool.Of(x.As<CelOptional>(0).Value is not null)),
            Member("or", [optional, optional, optional], Special),
            Member("orValue", [optional, A, A], Special),
            Operator("_?._", [T.Dyn, T.String, optional], Special),
            Operator("_[?_]", [ListOfA, T.Int, optional], Special),
            Operator("_[?_]", [T.OptionalOf(ListOfA), T.Int, optional], Special),
            Operator("_[?_]", [map, B, optional], Special),
            Operator("_[?_]", [T.OptionalOf(map), B, optional], Special),
            Operator("_[_]", [T.OptionalOf(ListOfA), T.Int, optional], Special),
            Operator("_[_]", [T.OptionalOf(map), B, optional], Special),
            Member("first", [ListOfA, optional], static x => new CelOptional(x[0].IsZero ? null : x.List(0)[0])),
            Member("last", [ListOfA, optional], static x => new CelOptional(x[0].IsZero ? null : x.List(0)[^1])),
            Global("optional.unwrap", [T.ListOf(optional), ListOfA], Unwrap),
            Member("unwrapOpt", [T.ListOf(optional), ListOfA], Unwrap),
        ];
    }

    private static CelValue Unwrap(Operands x)
    {
        x.Tracker.AllocateItems(x[0].Size);
        return x.List(0).Items.FirstOrDefault(static item => item is not CelOptional) is { } other
            ? new CelError($"value {other} is not optional")
            : CelList.Of(x.List(0).Items.Select(static item => ((CelOptional)item).Value).OfType<CelValue>());
    }
}
