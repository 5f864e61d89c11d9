using Keelson.Objects.Tables;

namespace Keelson.Objects.Patches;

/// <summary>
/// Merges a list with the list of a strategic merge patch. Objects are matched by their merge key, scalars by value.
/// For example, [{name: a}, {name: b}] merged by name with [{name: b, image: x}, {name: c}] has three elements, and b
/// has the image.
/// </summary>
/// <param name="row">The list's field; null for unknown fields.</param>
/// <param name="elements">Describes the fields of the list's objects.</param>
internal readonly struct ListMerge(FieldRow? row, PatchSchema elements)
{
    private bool IsMerged => row?.PatchKey is not null;

    /// <summary>The merge key; empty if elements are matched by value.</summary>
    private string Key => row?.PatchKey ?? "";

    public DocumentList Merge(DocumentList before, DocumentList changes) => Merge(before, changes, out _);

    /// <summary>Merges a list whose complete order the patch gives; null if neither list exists.</summary>
    public DocumentList? Merge(DocumentList? before, DocumentList? changes, DocumentList order)
    {
        CheckOrder(changes, order);
        List<DocumentNode> known = before?.Elements ?? [];
        DocumentList? merged = changes is null ? before
            : before is null ? (DocumentList)StrategicMergePatch.Clean(changes)!
            : IsMerged ? Merge(before, changes, out known)
            : changes;
        return merged is null ? null : Arrange(merged.Elements, order.Elements, known);
    }

    /// <summary>Removes scalars from a list. Objects are removed by directives instead.</summary>
    public DocumentList Delete(DocumentList before, DocumentList deleted)
    {
        if (HasObjects(before, deleted))
        {
            return Merge(before, deleted);
        }

        var values = new HashSet<string>(deleted.Elements.Select(TextOf));
        before.Elements.RemoveAll(element => values.Contains(TextOf(element)));
        return before;
    }

    private static string TextOf(DocumentNode value) =>
        (value as DocumentScalar ?? throw StrategicErrors.Type("string", value)).Text;

    /// <summary>Whether the elements are objects. Lists of mixed types and lists of lists cannot be merged.</summary>
    private static bool HasObjects(DocumentList before, DocumentList changes)
    {
        DocumentNode? first = before.Elements.FirstOrDefault() ?? changes.Elements.FirstOrDefault();
        string type = first is null ? "" : GoText.TypeOf(first);
        if (first is DocumentList)
        {
            throw StrategicErrors.ListOfLists;
        }

        if (!before.Elements.TrueForAll(element => GoText.TypeOf(element) == type)
            || !changes.Elements.TrueForAll(element => GoText.TypeOf(element) == type))
        {
            throw StrategicErrors.Unnamed(
                $"list element types are not identical: [{GoText.Of(before)} {GoText.Of(changes)}]");
        }

        return first is DocumentObject;
    }

    /// <param name="before">The list in the object.</param>
    /// <param name="changes">The list in the patch.</param>
    /// <param name="known">Receives the elements whose order the object determines.</param>
    private DocumentList Merge(DocumentList before, DocumentList changes, out List<DocumentNode> known)
    {
        if (HasObjects(before, changes))
        {
            return MergeObjects(before, changes, out known);
        }

        known = before.Elements;
        var seen = new HashSet<string>();
        List<DocumentNode> merged =
            [.. before.Elements.Concat(changes.Elements).Where(element => seen.Add(TextOf(element)))];
        return Arrange(merged, changes.Elements, known);
    }

    private DocumentList MergeObjects(DocumentList before, DocumentList changes, out List<DocumentNode> known)
    {
        if (Key.Length == 0)
        {
            throw StrategicErrors.Unnamed("cannot merge lists without merge key for struct");
        }

        int count = before.Elements.Count;
        List<DocumentNode> plain = ApplyDirectives(before.Elements, changes.Elements, out bool isReplaced);
        if (isReplaced)
        {
            known = before.Elements;
            return new DocumentList(plain);
        }

        List<DocumentNode> remaining = before.Elements;
        List<DocumentNode> merged = [.. remaining];
        MergeInto(merged, plain);
        // As upstream, where new elements reuse the memory of deleted ones.
        known = merged[..Math.Min(count, merged.Count)];
        return Arrange(merged, plain, remaining);
    }

    /// <summary>Applies elements with directives and returns the remaining elements of the patch.</summary>
    private List<DocumentNode> ApplyDirectives(
        List<DocumentNode> before, List<DocumentNode> changes, out bool isReplaced)
    {
        isReplaced = false;
        var plain = new List<DocumentNode>(changes.Count);
        HashSet<string>? deleted = null;
        foreach (DocumentNode element in changes)
        {
            var change = (DocumentObject)element;
            switch (change.Find(StrategicMergePatch.Directive))
            {
                case null:
                    plain.Add(change);
                    break;
                case DocumentScalar delete when delete.Is("delete"):
                    (deleted ??= []).Add(KeyOf(change));
                    break;
                case DocumentScalar replace when replace.Is("replace"):
                    isReplaced = true;
                    break;
                case DocumentScalar merge when merge.Is("merge"):
                    throw StrategicErrors.Unnamed("merging lists cannot yet be specified in the patch");
                case { } other:
                    throw StrategicErrors.Directive(other, change);
            }
        }

        if (deleted is not null)
        {
            string key = Key;
            before.RemoveAll(element =>
                ((DocumentObject)element).Find(key) is DocumentScalar value && deleted.Contains(value.Text));
        }

        return plain;
    }

    private void MergeInto(List<DocumentNode> merged, List<DocumentNode> changes)
    {
        // A missing key in the patch is reported before one in the object.
        string[] keys = [.. changes.Select(KeyOf)];
        Dictionary<string, int> positions = IndexByKey(merged);
        foreach ((string key, DocumentNode change) in keys.Zip(changes))
        {
            if (positions.TryGetValue(key, out int position))
            {
                merged[position] = StrategicMergePatch.Merge(
                    (DocumentObject)merged[position], (DocumentObject)change, elements);
            }
            else
            {
                // Unchanged: upstream removes directives from a new list, but not from a new element.
                positions.Add(key, merged.Count);
                merged.Add(change);
            }
        }
    }

    /// <summary>
    /// Sorts the merged list. Elements named by the patch are in the patch's order, the others in the object's. Both
    /// are then merged: an element of the object comes first only if it also preceded the patch's next element in the
    /// object.
    /// </summary>
    private DocumentList Arrange(List<DocumentNode> merged, List<DocumentNode> order, List<DocumentNode> known)
    {
        Dictionary<string, int> wanted = IndexByKey(order);
        Dictionary<string, int> existing = IndexByKey(known);
        var ordered = new List<(int Rank, int Place, DocumentNode Element)>(merged.Count);
        var others = new List<(int Rank, int Place, DocumentNode Element)>(merged.Count);
        foreach (DocumentNode element in merged)
        {
            string key = KeyOf(element);
            int position = existing.GetValueOrDefault(key, -1);
            if (wanted.TryGetValue(key, out int rank))
            {
                ordered.Add((rank, position, element));
            }
            else
            {
                others.Add((position < 0 ? int.MaxValue : position, position, element));
            }
        }

        return new DocumentList(Interleave(Sort(others), Sort(ordered)));
    }

    /// <summary>Sorts by rank; the order within a rank is kept.</summary>
    private static List<(int Rank, int Place, DocumentNode Element)> Sort(
        List<(int Rank, int Place, DocumentNode Element)> elements)
    {
        for (int index = 1; index < elements.Count; index++)
        {
            if (elements[index].Rank < elements[index - 1].Rank)
            {
                return [.. elements.OrderBy(element => element.Rank)];
            }
        }

        return elements;
    }

    private static List<DocumentNode> Interleave(
        List<(int Rank, int Place, DocumentNode Element)> others,
        List<(int Rank, int Place, DocumentNode Element)> ordered)
    {
        var result = new List<DocumentNode>(others.Count + ordered.Count);
        int next = 0;
        foreach ((int _, int position, DocumentNode element) in ordered)
        {
            while (next < others.Count && others[next].Place >= 0 && others[next].Place < position)
            {
                result.Add(others[next++].Element);
            }

            result.Add(element);
        }

        for (; next < others.Count; next++)
        {
            result.Add(others[next].Element);
        }

        return result;
    }

    /// <summary>The patch's elements must all appear in its order directive, in the same order.</summary>
    private void CheckOrder(DocumentList? changes, DocumentList order)
    {
        if (changes is null || changes.Elements.Count == 0 || order.Elements.Count == 0)
        {
            return;
        }

        int next = 0;
        foreach (DocumentNode change in changes.Elements)
        {
            if ((change as DocumentObject)?.Find(StrategicMergePatch.Directive) is not null)
            {
                continue;
            }

            string key = KeyOf(change);
            while (next < order.Elements.Count && KeyOf(order.Elements[next]) != key)
            {
                next++;
            }

            if (next++ >= order.Elements.Count)
            {
                throw StrategicErrors.Unnamed(
                    $"The order in patch list:\n{GoText.Of(changes)}\n doesn't match $setElementOrder list:\n"
                    + $"{GoText.Of(order)}\n");
            }
        }
    }

    /// <summary>Positions by merge key; the first of several elements with the same key counts.</summary>
    private Dictionary<string, int> IndexByKey(List<DocumentNode> list)
    {
        var positions = new Dictionary<string, int>(list.Count);
        for (int index = 0; index < list.Count; index++)
        {
            positions.TryAdd(KeyOf(list[index]), index);
        }

        return positions;
    }

    /// <summary>The value of the merge key, or the scalar itself.</summary>
    private string KeyOf(DocumentNode element)
    {
        if (Key.Length == 0)
        {
            return TextOf(element);
        }

        DocumentObject value = element as DocumentObject
            ?? throw StrategicErrors.Type("map[string]interface {}", element);
        return TextOf(value.Find(Key) ?? throw StrategicErrors.NoMergeKey(value, Key));
    }
}
