
namespace Keelson.Store.Tree;

/// <summary>Decides where the entries of an overfull leaf are divided.</summary>
/// <remarks>
/// Sequential insertions cut next to the new entry, so that the finished side stays full: a leaf that receives "a",
/// "b", "c" and so on is left behind full instead of half empty. An entry without the page's common prefix is separated
/// too, because it would lengthen every stored key. All others cut near the middle by bytes, between two keys if
/// possible.
/// </remarks>
internal readonly ref struct LeafPartition
{
    private readonly LeafSequence _entries;
    private readonly int _bodyBytesMax;
    private readonly List<Part> _parts;

    /// <summary>Cuts <paramref name="entries"/>; <paramref name="parts"/> receives the result.</summary>
    public LeafPartition(LeafSequence entries, int bodyBytesMax, List<Part> parts)
    {
        _entries = entries;
        _bodyBytesMax = bodyBytesMax;
        _parts = parts;
    }

    public void Cut(bool sequential)
    {
        _parts.Clear();
        int added = _entries.AddedAt;
        int preferred = 0;
        if (added >= 0 && (sequential || _entries.AddedBreaksPrefix))
        {
            preferred = CutBefore(added) ? added : added + 1;
        }

        Cut(0, _entries.Count, preferred);
    }

    // The default is to cut after the new entry: the next entries of a descending run then go to the left part. The cut
    // is before it if it is the last entry, or the newest version of a key that follows other keys. Later versions of
    // that key would otherwise copy those keys as well.
    private bool CutBefore(int added) => added == _entries.Count - 1
        || (added > 0 && !_entries.SameKeyAsBefore(added) && _entries.SameKeyAsBefore(added + 1));

    private void Cut(int from, int to, int preferred)
    {
        PageShape shape = LeafBuilder.Measure(_entries, from, to);
        if (to - from == 1 || shape.BodyBytes <= _bodyBytesMax)
        {
            _parts.Add(new Part(from..to, shape));
            return;
        }

        int middle = preferred > from && preferred < to ? preferred : Middle(from, to);
        Cut(from, middle, 0);
        Cut(middle, to, 0);
    }

    private int Middle(int from, int to)
    {
        int total = 0;
        for (int index = from; index < to; index++)
        {
            total += Weight(index, from);
        }

        int middle = to - 1;
        int left = 0;
        int boundary = 0;
        int boundaryDistance = (total / 4) + 1;
        for (int index = from; index < to - 1; index++)
        {
            int weight = Weight(index, from);
            int distance = Math.Abs((2 * left) - total) / 2;
            if (index > from && distance < boundaryDistance && !_entries.SameKeyAsBefore(index))
            {
                (boundary, boundaryDistance) = (index, distance);
            }

            if (left + (weight / 2) >= total / 2 && index > from)
            {
                middle = Math.Min(middle, index);
            }

            left += weight;
        }

        return boundary > 0 ? boundary : middle;
    }

    private int Weight(int index, int from)
    {
        TreeEntry entry = _entries[index];
        bool newKey = index == from || !_entries.SameKeyAsBefore(index);
        return PageLayout.LeafSlotBytes + LeafCell.Size(entry, entry.Revision.Main)
            + (newKey ? entry.Key.Suffix.Length : 0);
    }

    /// <summary>The entries of one new leaf.</summary>
    internal readonly record struct Part(Range Entries, PageShape Shape);
}
