namespace Keelson.Store.Collections.Json;

/// <summary>
/// Checks the objects that were paired by their place or identifier although they have changed. Such a pair is in doubt
/// if either of its objects is more like a third one, its rival: the program may have swapped, moved or copied them
/// (decision 53). An instance finds the rivals of one type on one side, the stored or the written.
/// </summary>
internal sealed class RivalSearch
{
    /// <summary>
    /// Each key has at most two objects, with different unknown members. So one of them differs from any given object,
    /// and a search takes constant time.
    /// </summary>
    private readonly Dictionary<ObjectContents.Key, List<ObjectChange>> _holders = [];

    private readonly bool _isStored;

    private RivalSearch(ObjectChange[] objects, bool isStored)
    {
        _isStored = isStored;
        foreach (ObjectChange change in objects.Where(each => SideOf(each).Place.Exists))
        {
            // An object that stays as it is can have been copied, but has not come from anywhere else. It is no rival
            // for being similar, since ordinary edits often make an object more like its neighbours.
            ObjectContents contents = SideOf(change);
            IEnumerable<ObjectContents.Key> keys = !change.IsUnchanged ? [contents.Whole, .. contents.Parts]
                : isStored ? [contents.Whole]
                : [];
            foreach (ObjectContents.Key key in keys)
            {
                if (!_holders.TryAdd(key, [change]) && _holders[key] is [var first] && first.Unknown != change.Unknown)
                {
                    _holders[key].Add(change);
                }
            }
        }
    }

    /// <param name="all">Each stored and each written object of a write is in one of them.</param>
    /// <exception cref="ArgumentException">A pair has a rival with other unknown members.</exception>
    public static void RequireNone(List<ObjectChange> all)
    {
        foreach (ObjectChange[] objects in all.GroupBy(static each => each.Type, static (_, group) => group.ToArray()))
        {
            if (objects.Skip(1).All(each => each.Unknown == objects[0].Unknown))
            {
                continue;
            }

            // An item is recognized by its key, whatever its contents are.
            ObjectChange[] edits = Array.FindAll(
                objects, static each => each.IsPair && !each.After.Place.IsRoot && !each.IsUnchanged);
            if (edits.Length > 0)
            {
                Array.ForEach(edits, new RivalSearch(objects, isStored: true).RequireNoRival);
                Array.ForEach(edits, new RivalSearch(objects, isStored: false).RequireNoRival);
            }
        }
    }

    private ObjectContents SideOf(ObjectChange change) => _isStored ? change.Before : change.After;

    private void RequireNoRival(ObjectChange edit)
    {
        ObjectContents sought = _isStored ? edit.After : edit.Before;
        ObjectChange? rival = sought.Parts.Prepend(sought.Whole)
            .SelectMany(key => _holders.GetValueOrDefault(key) ?? [])
            .FirstOrDefault(each => each.Unknown != edit.Unknown && sought.IsMoreLike(SideOf(each), SideOf(edit)));
        if (rival is not null)
        {
            throw new ArgumentException(DescribeDoubt(edit, rival));
        }
    }

    private string DescribeDoubt(ObjectChange edit, ObjectChange rival)
    {
        JsonPlace place = edit.After.Place;
        (JsonPlace from, JsonPlace to) =
            _isStored ? (rival.Before.Place, place) : (edit.Before.Place, rival.After.Place);
        string? member = edit.FindUnknownBeyond(rival) ?? rival.FindUnknownBeyond(edit);
        return $"{place.Item.Key}: expected to recognize the changed object {place.Path}, in order to keep the member "
            + $"\"{member}\" that this program does not know; found that the stored {from.Path} in {from.Item.Key} "
            + $"may have been moved or copied to {to.Path} in {to.Item.Key}. Make this change with a program that "
            + "knows the member, or give such objects a unique Id or [Key]. If the member is obsolete, remove it with "
            + "a version of the collection";
    }
}
