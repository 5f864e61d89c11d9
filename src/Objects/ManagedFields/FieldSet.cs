namespace Keelson.Objects.ManagedFields;

/// <summary>
/// An immutable set of paths into an object, as a tree (structured-merge-diff, fieldpath/set.go). An operation that
/// changes nothing returns the set itself, so callers compare by reference.
/// </summary>
internal sealed class FieldSet
{
    public static readonly FieldSet Empty = new(isMember: false, []);

    /// <summary>The path that leads here, and none below it.</summary>
    public static readonly FieldSet Leaf = new(isMember: true, []);

    private readonly (string Step, FieldSet Set)[] _children;

    private FieldSet(bool isMember, (string Step, FieldSet Set)[] children)
    {
        IsMember = isMember;
        _children = children;
    }

    /// <summary>The path that leads here belongs to the set.</summary>
    public bool IsMember { get; }

    public bool IsEmpty => ReferenceEquals(this, Empty);

    /// <summary>By <see cref="PathSteps">step</see>, in ordinal order. None is empty.</summary>
    public ReadOnlySpan<(string Step, FieldSet Set)> Children => _children;

    /// <summary>The paths below a step.</summary>
    public FieldSet this[string step]
    {
        get
        {
            for (int low = 0, high = _children.Length; low < high;)
            {
                int middle = (low + high) / 2;
                int order = string.CompareOrdinal(_children[middle].Step, step);
                if (order == 0)
                {
                    return _children[middle].Set;
                }

                (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
            }

            return Empty;
        }
    }

    /// <param name="isMember">Whether the path that leads here belongs to the set.</param>
    /// <param name="children">In ordinal order, each step once; empty sets are left out.</param>
    public static FieldSet Of(bool isMember, List<(string Step, FieldSet Set)>? children)
    {
        children?.RemoveAll(static child => child.Set.IsEmpty);
        return children is { Count: > 0 } ? new FieldSet(isMember, [.. children]) : isMember ? Leaf : Empty;
    }

    /// <summary>Paths of fields, as "spec.replicas".</summary>
    public static FieldSet OfPaths(params IEnumerable<string> paths) => Union(
    [
        .. paths.Select(static path => Enumerable.Reverse(path.TrimStart('.').Split('.')).Aggregate(
            Leaf, static (below, name) => Of(isMember: false, [(PathSteps.OfField(name), below)]))),
    ]);

    /// <summary>Divide and conquer: adding thousands of sets one by one would take quadratic time.</summary>
    public static FieldSet Union(ReadOnlySpan<FieldSet> sets) => sets switch
    {
        [] => Empty,
        [var only] => only,
        _ => Union(sets[..(sets.Length / 2)]).Union(Union(sets[(sets.Length / 2)..])),
    };

    public FieldSet WithMember(bool isMember) => isMember == IsMember ? this
        : _children.Length > 0 ? new FieldSet(isMember, _children)
        : Of(isMember, null);

    public FieldSet Union(FieldSet other)
    {
        if (IsEmpty || other.IsEmpty)
        {
            return IsEmpty ? other : this;
        }

        FieldSet grown = Map(IsMember || other.IsMember, other, static (step, set, other) => set.Union(other[step]));
        List<(string Step, FieldSet Set)>? all = null;
        foreach ((string Step, FieldSet Set) child in other._children)
        {
            if (this[child.Step].IsEmpty)
            {
                (all ??= [.. grown._children]).Add(child);
            }
        }

        all?.Sort(static (left, right) => string.CompareOrdinal(left.Step, right.Step));
        return all is null ? grown : Of(grown.IsMember, all);
    }

    public FieldSet Intersect(FieldSet other) => other.IsEmpty
        ? Empty
        : Map(IsMember && other.IsMember, other, static (step, set, other) => set.Intersect(other[step]));

    /// <summary>Without the other's paths; those below them stay.</summary>
    public FieldSet Except(FieldSet other) => other.IsEmpty
        ? this
        : Map(IsMember && !other.IsMember, other, static (step, set, other) => set.Except(other[step]));

    /// <summary>Without the other's paths and all below them.</summary>
    public FieldSet ExceptBelow(FieldSet other) => other.IsEmpty ? this
        : other.IsMember ? Empty
        : Map(IsMember, other, static (step, set, other) => set.ExceptBelow(other[step]));

    /// <summary>The same steps with other sets below them.</summary>
    public FieldSet Map<T>(bool isMember, T state, Func<string, FieldSet, T, FieldSet> change)
    {
        List<(string Step, FieldSet Set)>? changed = null;
        for (int index = 0; index < _children.Length; index++)
        {
            (string step, FieldSet set) = _children[index];
            FieldSet next = change(step, set, state);
            if (!ReferenceEquals(next, set))
            {
                (changed ??= [.. _children])[index] = (step, next);
            }
        }

        return changed is null ? WithMember(isMember) : Of(isMember, changed);
    }

    public int Count()
    {
        int count = IsMember ? 1 : 0;
        foreach ((_, FieldSet set) in _children)
        {
            count += set.Count();
        }

        return count;
    }
}
