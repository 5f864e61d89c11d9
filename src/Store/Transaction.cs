using Keelson.Base.Codec;

namespace Keelson.Store;

/// <summary>
/// A transaction. If all conditions hold, the <see cref="Then"/> operations run, otherwise the <see cref="Otherwise"/>
/// operations. They run in order and in one revision, and take effect completely or not at all.
/// </summary>
public sealed class Transaction
{
    /// <summary>The conditions. Without any, <see cref="Then"/> always runs.</summary>
    public IReadOnlyList<Condition> When { get; init; } = [];

    /// <summary>What runs if all conditions hold.</summary>
    public IReadOnlyList<Operation> Then { get; init; } = [];

    /// <summary>What runs if a condition does not hold.</summary>
    public IReadOnlyList<Operation> Otherwise { get; init; } = [];

    internal void Write(ProtoBuffer target)
    {
        foreach (Condition condition in When)
        {
            int mark = target.BeginMessage(1);
            condition.Write(target);
            target.EndMessage(mark);
        }

        Write(target, 2, Then);
        Write(target, 3, Otherwise);
    }

    /// <summary>The first keys that may have been meant as a prefix; the default if there are none.</summary>
    internal KeyRange FindLikelyPrefix() =>
        FindLikelyPrefix(Then) is { MayMeanPrefix: true } keys ? keys : FindLikelyPrefix(Otherwise);

    private static KeyRange FindLikelyPrefix(IReadOnlyList<Operation> operations)
    {
        for (int index = 0; index < operations.Count; index++)
        {
            if (operations[index].Keys is { MayMeanPrefix: true } keys)
            {
                return keys;
            }
        }

        return default;
    }

    private static void Write(ProtoBuffer target, int field, IReadOnlyList<Operation> operations)
    {
        foreach (Operation operation in operations)
        {
            operation.Write(target, field);
        }
    }
}
