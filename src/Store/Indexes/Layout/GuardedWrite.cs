using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>
/// Collects writes and what they rely on, and fits them into one transaction. A store takes 128 conditions by default,
/// and a nested transaction may have as many operations as its parent leaves of that limit (etcd 3.5, v3rpc/key.go:
/// checkTxnRequest).
/// </summary>
internal sealed class GuardedWrite
{
    /// <summary>More conditions are merged, and more operations are nested.</summary>
    public const int FlatMax = 100;

    private readonly List<Operation> _operations = [];
    private readonly List<(Bytes Key, Revision Modified)> _unchanged = [];
    private readonly List<Quiet> _quiet = [];
    private HashSet<Bytes>? _touched;

    public int Operations => _operations.Count;

    /// <summary>Their number before any are merged.</summary>
    public int Conditions => _unchanged.Count + _quiet.Count;

    public void Add(Operation operation) => _operations.Add(operation);

    /// <summary>Puts an empty key, once.</summary>
    public void Touch(Bytes key)
    {
        if ((_touched ??= []).Add(key))
        {
            Add(Operation.Put(key, default));
        }
    }

    /// <summary>The key is as it was read.</summary>
    /// <param name="found">Null if it was missing.</param>
    /// <param name="revision">That of the read.</param>
    /// <param name="group">See <see cref="RequireQuiet"/>.</param>
    public void RequireSame(Bytes key, KeyValue? found, Revision revision, Bytes group)
    {
        if (found is null)
        {
            RequireQuiet(QueryRange.OfKey(key), revision, group);
        }
        else
        {
            RequireUnchanged(key, found.ModRevision);
        }
    }

    /// <summary>Only a condition of its own notices that a key was deleted.</summary>
    public void RequireUnchanged(Bytes key, Revision modified) => _unchanged.Add((key, modified));

    /// <summary>None of the keys was put after a revision. For the revision 0, none exists.</summary>
    /// <param name="group">
    /// If there are too many conditions, one that spans all keys of a group replaces theirs. It is stricter.
    /// </param>
    public void RequireQuiet(QueryRange keys, Revision since, Bytes group)
    {
        if (!keys.IsEmpty)
        {
            _quiet.Add(new Quiet(keys, since, group));
        }
    }

    public void RequireAll(GuardedWrite other)
    {
        _unchanged.AddRange(other._unchanged);
        _quiet.AddRange(other._quiet);
    }

    public Transaction Finish()
    {
        List<Condition> when = ListConditions();
        if (_operations.Count <= Math.Max(FlatMax, when.Count))
        {
            return new Transaction { When = when, Then = _operations };
        }

        // The limit applies to the sum of the width and the length of the nested ones.
        double width = Math.Max(when.Count, Math.Sqrt(_operations.Count));
        IEnumerable<Operation[]> parts = _operations.Chunk((int)Math.Ceiling(_operations.Count / width));
        return new Transaction
        {
            When = when,
            Then = [.. parts.Select(static part => Operation.Nested(new Transaction { Then = part }))],
        };
    }

    private static Quiet Merge(Quiet one, Quiet other) => one with { Keys = one.Keys.Span(other.Keys) };

    private List<Condition> ListConditions()
    {
        (IReadOnlyList<(Bytes, Revision)> unchanged, IReadOnlyList<Quiet> quiet) = (_unchanged, _quiet);
        if (Conditions > FlatMax)
        {
            (unchanged, quiet) = ([.. _unchanged.Distinct()], [.. _quiet.Distinct()]);
        }

        if (unchanged.Count + quiet.Count > FlatMax)
        {
            quiet =
                [.. quiet.GroupBy(static each => (each.Group, each.Since), static (_, same) => same.Aggregate(Merge))];
        }

        var when = new List<Condition>(unchanged.Count + quiet.Count);
        foreach ((Bytes key, Revision modified) in unchanged)
        {
            when.Add(Condition.Unchanged(key, modified));
        }

        foreach ((QueryRange keys, Revision since, _) in quiet)
        {
            KeyRange compared = keys.IsOfOneKey ? KeyRange.Single(keys.Start) : keys.Keys;
            when.Add(Condition.Mod(compared, Comparison.Less, since.Next()));
        }

        return when;
    }

    private readonly record struct Quiet(QueryRange Keys, Revision Since, Bytes Group);
}
