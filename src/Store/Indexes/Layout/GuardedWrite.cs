using Keelson.Base.Identity;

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

    private readonly List<Operation> _operations = [];
    private readonly List<Guard> _conditions = [];
    private HashSet<Bytes>? _touched;

    public int Operations => _operations.Count;

    public int Conditions => _conditions.Count;

    /// <summary>
    /// Whether the store has refused the result of <see cref="Finish"/> because a condition is false.
    /// </summary>
    public static bool IsConflict(StoreException refusal) => refusal.Error == StoreError.FutureRevision;

    public void Add(Operation operation) => _operations.Add(operation);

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
    public void RequireQuiet(QueryRange keys, Revision since)
    {
        if (!keys.IsEmpty)
        {
            KeyRange compared = keys.IsOfOneKey ? KeyRange.Single(keys.Start) : keys.Keys;
            _conditions.Add(new(compared, Comparison.Less, since.Next()));
        }
    }

    public void RequireAll(GuardedWrite other) => _conditions.AddRange(other._conditions);

    /// <summary>With more than <see cref="FlatMax"/> conditions, see <see cref="IsConflict"/>.</summary>
    public Transaction Finish()
    {
        List<Guard> when = Conditions > FlatMax ? [.. _conditions.Distinct()] : _conditions;
        if (when.Count <= FlatMax && Operations <= FlatMax)
        {
            return new Transaction { When = when.ConvertAll(Express), Then = _operations };
        }

        // The limit applies to the number of nested transactions plus the length of each.
        List<Guard> outer = when.Count <= FlatMax ? when : [];
        int most = Math.Max(when.Count - outer.Count, Operations);
        int length = (int)Math.Ceiling(most / Math.Max(outer.Count, Math.Ceiling(Math.Sqrt(most))));
        IEnumerable<Operation> parts =
            from at in Enumerable.Range(0, (most + length - 1) / length)
            select Nest([.. when.Skip(outer.Count + (at * length)).Take(length)], at * length, length);
        return new Transaction { When = outer.ConvertAll(Express), Then = [.. parts] };
    }

    private static Condition Express(Guard guard) => Condition.Mod(guard.Keys, guard.Comparison, guard.Revision);

    /// <summary>
    /// A nested transaction cannot fail its parent by a condition, but it can by a read of a revision that does not
    /// exist. A store chooses all branches and checks their reads before it writes anything (etcd 3.5, apply.go:
    /// compareToPath and checkRequests).
    /// </summary>
    private Operation Nest(List<Guard> when, int first, int length) => Operation.Nested(new Transaction
    {
        When = when.ConvertAll(Express),
        Then = [.. _operations.Skip(first).Take(length)],
        Otherwise = when is [var one, ..] ? [Operation.Get(new RangeQuery { Keys = one.Keys, Revision = Never })] : [],
    });

    /// <summary>A condition on the last change of some keys.</summary>
    private readonly record struct Guard(KeyRange Keys, Comparison Comparison, Revision Revision);
}
