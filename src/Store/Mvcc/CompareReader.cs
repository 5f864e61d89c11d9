using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Decides whether keys satisfy a compare. One thread at a time, inside an epoch pin or on the owner's thread.
/// </summary>
internal sealed class CompareReader(PageStore pages, HistoryStore history, ReadScope scope)
{
    private readonly VersionReader _versions = new(pages, scope);
    private readonly TreeCursor _changed = new(pages);

    /// <summary>The key that did not satisfy the last compare of an interval.</summary>
    public byte[] Exception { get; private set; } = [];

    /// <summary>
    /// Every key of the interval must satisfy the compare. A missing key compares as zeros, but its value satisfies
    /// nothing.
    /// </summary>
    public bool Holds(ReadView view, scoped in Compare compare)
    {
        KeyInterval interval = compare.Interval;
        if (interval.IsSingleKey)
        {
            return _versions.TryGetNewest(view, interval.Start, out VersionEntry newest)
                ? Holds(compare, newest)
                : HoldsForMissingKey(compare);
        }

        if (interval.IsEmpty || !HasKeys(view, interval))
        {
            return HoldsForMissingKey(compare);
        }

        return compare.HoldsAt > 0
            ? HoldsForChanged(view, compare)
            : !IsException(view, compare) && HoldsForAll(view, compare);
    }

    private bool HasKeys(ReadView view, scoped KeyInterval interval)
    {
        _versions.Begin(view, interval, view.Current);
        return _versions.MoveNext(interval, out _);
    }

    /// <summary>Whether the key that failed the compare earlier still fails it.</summary>
    private bool IsException(ReadView view, scoped in Compare compare) =>
        compare.Interval.Contains(compare.Exception)
        && _versions.TryGetNewest(view, compare.Exception, out VersionEntry entry)
        && !Holds(compare, entry);

    private bool HoldsForAll(ReadView view, scoped in Compare compare)
    {
        KeyInterval interval = compare.Interval;
        _versions.Begin(view, interval, view.Current);
        while (_versions.MoveNext(interval, out VersionEntry entry))
        {
            if (!Holds(compare, entry))
            {
                Exception = new byte[_versions.KeyLength];
                _versions.CopyKey(Exception);
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Like <c>Holds</c>, when all keys that have not changed since a revision are known to satisfy the compare.
    /// </summary>
    private bool HoldsForChanged(ReadView view, scoped in Compare compare)
    {
        long known = pages.Revisions.At(new Revision(compare.HoldsAt));
        bool more = _changed.SeekLeafAfter(known, view.Keys, compare.Key);
        while (more)
        {
            LeafPage leaf = _changed.Page(out int from);
            int to = compare.Interval.ToEnd ? leaf.Count : leaf.Search(compare.RangeEnd, ChangeRevision.Last, out _);
            if (!HoldsForChanged(view, leaf, from..to, compare))
            {
                return false;
            }

            // The step may free the leaf, so its count is read first.
            bool goesOn = to == leaf.Count;
            scope.Step();
            more = goesOn && _changed.NextLeafAfter();
        }

        return true;
    }

    private bool HoldsForChanged(ReadView view, LeafPage leaf, Range slots, scoped in Compare compare)
    {
        for (int slot = slots.Start.Value; slot < slots.End.Value; slot++)
        {
            ChangeRevision revision = leaf.Revision(slot);
            if (!leaf.Live(slot) || revision.Main <= compare.HoldsAt)
            {
                continue;
            }

            // The newest version of its key.
            var newest = VersionEntry.Read(revision, leaf.Payload(slot));
            if (view.Ended?.Have(newest) != true && !Holds(compare, newest))
            {
                Exception = new byte[leaf.Key(slot).Length];
                leaf.Key(slot).CopyTo(Exception);
                return false;
            }
        }

        return true;
    }

    private bool HoldsForMissingKey(scoped in Compare compare) =>
        compare.Target != CompareTarget.Value && Holds(compare, default);

    private bool Holds(scoped in Compare compare, VersionEntry entry)
    {
        int order = compare.Target switch
        {
            CompareTarget.Version => entry.Version.CompareTo(compare.Number),
            CompareTarget.Create => entry.CreateRevision.CompareTo(compare.Number),
            CompareTarget.Mod => entry.Modified.Main.CompareTo(compare.Number),
            CompareTarget.Value => ValueOf(entry).SequenceCompareTo(compare.Value),
            CompareTarget.Lease => entry.Lease.Value.CompareTo(compare.Number),
            _ => 0,
        };
        return compare.Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.Greater => order > 0,
            CompareResult.Less => order < 0,
            CompareResult.NotEqual => order != 0,
            // etcd 3.5 accepts an unknown result (apply: applyCompare ends with true).
            _ => true,
        };
    }

    private ReadOnlySpan<byte> ValueOf(VersionEntry entry) =>
        entry.ValueLength == 0 ? default : history.ReadValue(entry.Modified);
}
