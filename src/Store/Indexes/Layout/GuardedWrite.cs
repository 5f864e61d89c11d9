using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Indexes.Layout;

/// <summary>
/// Collects writes and what they rely on, and fits them into one transaction. A store takes 128 conditions and 128
/// operations by default, and each nested transaction may have as many as its parent leaves of that limit (etcd 3.5,
/// v3rpc/key.go: checkTxnRequest). So 64 nested ones hold 4,096 of each.
/// </summary>
internal sealed class GuardedWrite
{
    /// <summary>More conditions or operations than these are spread over nested transactions.</summary>
    public const int FlatMax = 100;

    private const long Never = long.MaxValue;

    private readonly List<Operation> _items = [];
    private readonly List<Operation> _operations = [];
    private readonly List<Guard> _conditions = [];
    private HashSet<Bytes>? _touched;

    /// <summary>Whether a condition may cover very many keys.</summary>
    private bool _isWide;

    public int Operations => _items.Count + _operations.Count;

    public int Conditions => _conditions.Count;

    /// <summary>
    /// Whether the store has refused the result of <see cref="Finish"/> because a condition is false.
    /// </summary>
    public static bool IsConflict(StoreException refusal) => refusal.Error == StoreError.FutureRevision;

    public void Add(Operation operation) => _operations.Add(operation);

    /// <summary>
    /// Items come before all other writes. They then lie together in the history, and a cached block has more of them.
    /// </summary>
    public void AddItem(Operation operation) => _items.Add(operation);

    /// <summary>Puts an empty key, once.</summary>
    public void Touch(Bytes key)
    {
        if ((_touched ??= []).Add(key))
        {
            Add(Operation.Put(key, default));
        }
    }

    /// <summary>Only a condition of its own notices that a key was deleted.</summary>
    /// <param name="modified">0 if the key must not exist.</param>
    public void RequireUnchanged(Bytes key, Revision modified) =>
        _conditions.Add(new(KeyRange.Single(key), Comparison.Equal, modified));

    /// <summary>None of the keys was put after a revision. For the revision 0, none exists.</summary>
    /// <param name="areFew">Whether the range is known to have only a few keys.</param>
    public void RequireQuiet(QueryRange keys, Revision since, bool areFew = false)
    {
        if (keys.IsOfOneKey)
        {
            RequireQuiet(keys.Start, since);
        }
        else if (!keys.IsEmpty)
        {
            _isWide |= !areFew;
            _conditions.Add(new(keys.Keys, Comparison.Less, since.Next()));
        }
    }

    /// <summary>The key was not put after a revision. For the revision 0, it does not exist.</summary>
    public void RequireQuiet(Bytes key, Revision since) =>
        _conditions.Add(new(KeyRange.Single(key), Comparison.Less, since.Next()));

    public void RequireAll(GuardedWrite other)
    {
        _conditions.AddRange(other._conditions);
        _isWide |= other._isWide;
    }

    /// <summary>
    /// Whether it writes single keys and compares few, and a store would find no fault in the result of
    /// <see cref="Finish"/>. False says nothing.
    /// </summary>
    /// <param name="operationsMax">The store's limit.</param>
    public bool IsValid(int operationsMax)
    {
        (int outer, int parts, int length) = Arrange(Conditions);
        int needed = parts == 0 ? Math.Max(Conditions, Operations) : Math.Max(outer, parts) + length;
        return !_isWide && Operations > 0 && needed <= operationsMax && WritesDistinctKeys()
            && !_conditions.Exists(static each => each.Keys.Start.IsEmpty);
    }

    /// <summary>Writes a TxnRequest without nested ones, however long it is.</summary>
    public void Encode(ProtoBuffer target)
    {
        foreach (Guard guard in _conditions)
        {
            int mark = target.BeginMessage(TxnRequest.CompareField);
            Express(guard).Write(target);
            target.EndMessage(mark);
        }

        for (int at = 0; at < Operations; at++)
        {
            OperationAt(at).Write(target, TxnRequest.SuccessField);
        }
    }

    /// <summary>With more than <see cref="FlatMax"/> conditions, see <see cref="IsConflict"/>.</summary>
    public Transaction Finish()
    {
        List<Guard> when = Conditions > FlatMax ? [.. _conditions.Distinct()] : _conditions;
        List<Operation> then = [.. _items, .. _operations];
        (int outer, int parts, int length) = Arrange(when.Count);
        IEnumerable<Operation> nested =
            from at in Enumerable.Range(0, parts)
            select Nest([.. when.Skip(outer + (at * length)).Take(length)], [.. then.Skip(at * length).Take(length)]);
        return new Transaction { When = when[..outer].ConvertAll(Express), Then = parts == 0 ? then : [.. nested] };
    }

    private static Condition Express(Guard guard) => Condition.Mod(guard.Keys, guard.Comparison, guard.Revision);

    /// <summary>
    /// A nested transaction cannot fail its parent by a condition, but it can by a read of a revision that does not
    /// exist. A store chooses all branches and checks their reads before it writes anything (etcd 3.5, apply.go:
    /// compareToPath and checkRequests).
    /// </summary>
    private static Operation Nest(List<Guard> when, List<Operation> then) => Operation.Nested(new Transaction
    {
        When = when.ConvertAll(Express),
        Then = then,
        Otherwise = when is [var one, ..] ? [Operation.Get(new RangeQuery { Keys = one.Keys, Revision = Never })] : [],
    });

    /// <summary>The limit applies to the number of nested transactions plus the length of each.</summary>
    /// <returns>The conditions of the outer transaction, the number of nested ones, and their length.</returns>
    private (int Outer, int Parts, int Length) Arrange(int conditions)
    {
        if (conditions <= FlatMax && Operations <= FlatMax)
        {
            return (conditions, 0, 0);
        }

        int outer = conditions <= FlatMax ? conditions : 0;
        int most = Math.Max(conditions - outer, Operations);
        int length = (int)Math.Ceiling(most / Math.Max(outer, Math.Ceiling(Math.Sqrt(most))));
        return (outer, (most + length - 1) / length, length);
    }

    private Operation OperationAt(int at) => at < _items.Count ? _items[at] : _operations[at - _items.Count];

    private bool WritesDistinctKeys()
    {
        HashSet<Bytes> keys = new(Operations);
        for (int at = 0; at < Operations; at++)
        {
            if (OperationAt(at).WrittenKey is var key && (key.IsEmpty || !keys.Add(key)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A condition on the last change of some keys.</summary>
    private readonly record struct Guard(KeyRange Keys, Comparison Comparison, Revision Revision);
}
