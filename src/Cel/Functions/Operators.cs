using Keelson.Cel.Costs;
using static Keelson.Cel.Functions.Library;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>CEL's operators, and size.</summary>
internal static class Operators
{
    public static IEnumerable<Overload> All() =>
    [
        Operator("_?_:_", [T.Bool, A, A, A], Special),
        Operator("_&&_", [T.Bool, T.Bool, T.Bool], Special),
        Operator("_||_", [T.Bool, T.Bool, T.Bool], Special),
        Operator("@not_strictly_false", [T.Bool, T.Bool], Special),
        Operator("_[_]", [ListOfA, T.Int, A], Special),
        Operator("_[_]", [MapOfAB, A, B], Special),
        Operator("!_", [T.Bool, T.Bool], static x => x[0] is CelBool b ? CelBool.Of(!b.Value) : CelError.NoOverload),
        Operator(
            "_==_", [A, A, T.Bool], static x => CelBool.Of(x[0].IsEqualTo(x[1], x.Tracker)), KubernetesCosts.Equality),
        Operator(
            "_!=_", [A, A, T.Bool], static x => CelBool.Of(!x[0].IsEqualTo(x[1], x.Tracker)), CallCosts.Comparison),
        Operator("@in", [A, ListOfA, T.Bool], In, CallCosts.InList),
        Operator("@in", [A, MapOfAB, T.Bool], In),
        Operator("-_", [T.Double, T.Double], Negate),
        Operator("-_", [T.Int, T.Int], Negate),
        Operator("_+_", [T.Bytes, T.Bytes, T.Bytes], Add, CallCosts.JoinTexts),
        .. Closed("_+_", Add, T.Double, T.Duration),
        Operator("_+_", [T.Duration, T.Timestamp, T.Timestamp], Add),
        Operator("_+_", [T.Timestamp, T.Duration, T.Timestamp], Add),
        .. Closed("_+_", Add, T.Int),
        Operator("_+_", [ListOfA, ListOfA, ListOfA], Add, CallCosts.JoinLists),
        Operator("_+_", [T.String, T.String, T.String], Add, CallCosts.JoinTexts),
        .. Closed("_+_", Add, T.Uint),
        .. Closed("_-_", Subtract, T.Double, T.Duration, T.Int, T.Uint),
        Operator("_-_", [T.Timestamp, T.Duration, T.Timestamp], Subtract),
        Operator("_-_", [T.Timestamp, T.Timestamp, T.Duration], Subtract),
        .. Closed("_*_", Multiply, T.Double, T.Int, T.Uint),
        .. Closed("_/_", Divide, T.Double, T.Int, T.Uint),
        .. Closed("_%_", Remainder, T.Int, T.Uint),
        .. Comparisons("_<_", static order => order < 0),
        .. Comparisons("_<=_", static order => order <= 0),
        .. Comparisons("_>_", static order => order > 0),
        .. Comparisons("_>=_", static order => order >= 0),
        .. new[] { T.Bytes, ListOfA, MapOfAB, T.String }.Select(static type => Operator("size", [type, T.Int], Size))
            .SelectMany(static size => new[] { size, size with { IsMember = true } }),
        Global("cel.@mapInsert", [MapOfAB, A, B, MapOfAB],
            static x => Insert(x.As<CelMap.Built>(0), x[1], x[2], x.Tracker)),
        Global("cel.@mapInsert", [MapOfAB, MapOfAB, MapOfAB], InsertAll),
    ];

    public static CelValue Add(CelValue left, CelValue right, CostTracker tracker)
    {
        tracker.AllocateText(left is CelString or CelBytes ? left.Size + right.Size : 0);
        return (left, right) switch
        {
            (CelInt a, CelInt b) => CelInt.Checked((Int128)a.Value + b.Value),
            (CelList a, CelList b) => a.Concat(b, tracker),
            (CelString a, CelString b) => new CelString(a.Value + b.Value),
            (CelUint a, CelUint b) => CelUint.Checked((Int128)a.Value + b.Value),
            (CelDouble a, CelDouble b) => new CelDouble(a.Value + b.Value),
            (CelBytes a, CelBytes b) => new CelBytes([.. a.Value, .. b.Value]),
            (CelDuration a, CelDuration b) => CelDuration.Checked((Int128)a.Nanoseconds + b.Nanoseconds),
            (CelDuration a, CelTimestamp b) => b.Add(a.Nanoseconds),
            (CelTimestamp a, CelDuration b) => a.Add(b.Nanoseconds),
            (CelList or CelBytes, _) => CelError.NoOverload,
            _ => Mismatch("_+_", left),
        };
    }

    private static IEnumerable<Overload> Closed(string function, Body run, params T[] types) =>
        types.Select(type => Operator(function, [type, type, type], run));

    private static IEnumerable<Overload> Comparisons(string function, Func<int, bool> holds)
    {
        T[] numbers = [T.Int, T.Uint, T.Double];
        return
        [
            .. OrderedTypes.Select(type => Operator(
                function, [type, type, T.Bool], Compare,
                type == T.String || type == T.Bytes ? CallCosts.Comparison : null)),
            .. numbers.SelectMany(left => numbers.Where(right => right != left)
                .Select(right => Operator(function, [left, right, T.Bool], Compare))),
        ];

        CelValue Compare(Operands x)
        {
            x.Tracker.Read(Math.Min(x[0].Size, x[1].Size));
            return ValueOrder.Compare(x[0], x[1]) is { } order ? CelBool.Of(holds(order))
                : x[0] is CelDouble { Value: double.NaN } || (IsNumber(x[0]) && IsNumber(x[1]))
                    ? new CelError("NaN values cannot be ordered")
                : ValueOrder.IsOrdered(x[0]) ? CelError.NoOverload : Unsupported(function, x[0]);
        }
    }

    private static bool IsNumber(CelValue value) => value is CelInt or CelUint or CelDouble;

    private static CelError Mismatch(string function, CelValue left) =>
        IsNumber(left) ? CelError.NoOverload : Unsupported(function, left);

    private static CelValue Size(Operands x) =>
        x[0] is CelString or CelBytes or CelList or CelMap ? new CelInt(x[0].Size) : Unsupported("size", x[0]);

    private static CelValue In(Operands x)
    {
        x.Tracker.Read(x[0].Size);
        return x[1] switch
        {
            CelList list => CelBool.Of(list.IndexOf(x[0], x.Tracker) >= 0),
            CelMap map => map.Find(x[0]) is var found && found is CelError ? found : CelBool.Of(found is not null),
            _ => CelError.NoOverload,
        };
    }

    private static CelValue Negate(Operands x) => x[0] switch
    {
        CelInt number => CelInt.Checked(-(Int128)number.Value),
        CelDouble number => new CelDouble(-number.Value),
        CelDuration duration => CelDuration.Checked(-(Int128)duration.Nanoseconds),
        CelBool => CelError.NoOverload,
        var other => Unsupported("-_", other),
    };

    private static CelValue Add(Operands x) => Add(x[0], x[1], x.Tracker);

    private static CelValue Subtract(Operands x) => (x[0], x[1]) switch
    {
        (CelInt a, CelInt b) => CelInt.Checked((Int128)a.Value - b.Value),
        (CelUint a, CelUint b) => CelUint.Checked((Int128)a.Value - b.Value),
        (CelDouble a, CelDouble b) => new CelDouble(a.Value - b.Value),
        (CelDuration a, CelDuration b) => CelDuration.Checked((Int128)a.Nanoseconds - b.Nanoseconds),
        (CelTimestamp a, CelDuration b) => a.Add(-(Int128)b.Nanoseconds),
        (CelTimestamp a, CelTimestamp b) => CelDuration.Checked(a.Nanoseconds - b.Nanoseconds),
        _ => Mismatch("_-_", x[0]),
    };

    private static CelValue Multiply(Operands x) => (x[0], x[1]) switch
    {
        (CelInt a, CelInt b) => CelInt.Checked((Int128)a.Value * b.Value),
        (CelUint a, CelUint b) => CelUint.Checked(Int128.CreateSaturating((UInt128)a.Value * b.Value)),
        (CelDouble a, CelDouble b) => new CelDouble(a.Value * b.Value),
        _ => Mismatch("_*_", x[0]),
    };

    private static CelValue Divide(Operands x) => (x[0], x[1]) switch
    {
        (CelInt, CelInt { Value: 0 }) or (CelUint, CelUint { Value: 0 }) => new CelError("division by zero"),
        (CelInt a, CelInt b) => CelInt.Checked((Int128)a.Value / b.Value),
        (CelUint a, CelUint b) => new CelUint(a.Value / b.Value),
        (CelDouble a, CelDouble b) => new CelDouble(a.Value / b.Value),
        _ => Mismatch("_/_", x[0]),
    };

    private static CelValue Remainder(Operands x) => (x[0], x[1]) switch
    {
        (CelInt, CelInt { Value: 0 }) or (CelUint, CelUint { Value: 0 }) => new CelError("modulus by zero"),
        (CelInt { Value: long.MinValue }, CelInt { Value: -1 }) => CelError.IntegerOverflow,
        (CelInt a, CelInt b) => new CelInt(a.Value % b.Value),
        (CelUint a, CelUint b) => new CelUint(a.Value % b.Value),
        (CelInt or CelUint, _) => CelError.NoOverload,
        _ => Unsupported("_%_", x[0]),
    };

    /// <summary>Only macros can call it, and they do so with their accumulator.</summary>
    private static CelValue Insert(CelMap.Built map, CelValue key, CelValue value, CostTracker tracker)
    {
        tracker.AllocateValues(1);
        tracker.Read(key.Size);
        return map.Entries.TryAdd(key, value) ? map : new CelError($"insert failed: key {key} already exists");
    }

    private static CelValue InsertAll(Operands x)
    {
        CelMap more = x.As<CelMap>(1);
        foreach (CelValue key in more.Keys)
        {
            if (Insert(x.As<CelMap.Built>(0), key, more.Find(key) ?? CelNull.Instance, x.Tracker) is CelError error)
            {
                return error;
            }
        }

        return x[0];
    }
}
