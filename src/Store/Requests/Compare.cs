using Keelson.Base;
using Keelson.Base.Codec;

namespace Keelson.Store.Requests;

/// <summary>
/// etcdserverpb.Compare, read in place. A value that the target union does not have compares as zero.
/// </summary>
internal ref struct Compare
{
    /// <summary>
    /// Field numbers far from etcd's. The result is the same without these fields (docs/formats/batch.md).
    /// </summary>
    private const int HoldsAtField = 1001;
    private const int ExceptionField = 1002;

    public CompareResult Result;
    public CompareTarget Target;
    public ReadOnlySpan<byte> Key;
    public ReadOnlySpan<byte> RangeEnd;
    public ReadOnlySpan<byte> Value;

    /// <summary>
    /// A revision at which the proposing member found that all keys of the interval satisfy the compare; 0 if unknown.
    /// </summary>
    public long HoldsAt;

    /// <summary>A key of the interval that did not satisfy it; empty if unknown.</summary>
    public ReadOnlySpan<byte> Exception;

    private int _unionField;
    private long _number;

    public readonly KeyInterval Interval => new(Key, RangeEnd);

    /// <summary>
    /// The number to compare with. If the union has the value of another target than the named one, that counts as
    /// absent and thus as zero (etcd 3.5, apply: applyCompare).
    /// </summary>
    public readonly long Number => _unionField == UnionField(Target) ? _number : 0;

    /// <summary>Reads a message that was validated before.</summary>
    public static Compare Parse(ReadOnlySpan<byte> message)
    {
        bool parsed = TryParse(message, out Compare compare);
        Invariant.Require(parsed);
        return compare;
    }

    /// <summary>False when the message is malformed.</summary>
    public static bool TryParse(ReadOnlySpan<byte> message, out Compare compare)
    {
        compare = default;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    compare.Result = (CompareResult)reader.ReadInt32();
                    break;
                case 2:
                    compare.Target = (CompareTarget)reader.ReadInt32();
                    break;
                case 3:
                    compare.Key = reader.ReadBytes();
                    break;
                case 7:
                    compare._unionField = 7;
                    compare.Value = reader.ReadBytes();
                    break;
                case 4 or 5 or 6 or 8:
                    compare._unionField = reader.Field;
                    compare.Value = default;
                    compare._number = reader.ReadInt64();
                    break;
                case 64:
                    compare.RangeEnd = reader.ReadBytes();
                    break;
                case HoldsAtField:
                    compare.HoldsAt = reader.ReadInt64();
                    break;
                case ExceptionField:
                    compare.Exception = reader.ReadBytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return !reader.Malformed;
    }

    /// <summary>Adds a result at the end of a compare, where it replaces any other.</summary>
    public static void WriteResult(ProtoBuffer compare, long holdsAt, ReadOnlySpan<byte> exception)
    {
        compare.Varint(HoldsAtField, (ulong)holdsAt);
        compare.Message(ExceptionField, exception);
    }

    private static int UnionField(CompareTarget target) => target switch
    {
        CompareTarget.Version => 4,
        CompareTarget.Create => 5,
        CompareTarget.Mod => 6,
        CompareTarget.Value => 7,
        CompareTarget.Lease => 8,
        _ => 0,
    };
}
