using Keelson.Objects.Patches;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Tests.Patches;

/// <summary>
/// Computes the patch between two documents as kubectl does (kubernetes, design proposals:
/// preserve-order-in-strategic-merge-patch, add-new-patchStrategy-to-clear-fields).
/// </summary>
internal static class StrategicDiff
{
    public static DocumentObject Between(
        DocumentObject before, DocumentObject after, PatchSchema place, bool retain = false)
    {
        var patch = new DocumentObject();
        foreach (string name in before.Members.Keys.Where(name => after.Find(name) is null))
        {
            patch.Members[name] = DocumentScalar.Null;
        }

        foreach ((string name, DocumentNode value) in after.Members)
        {
            AddMember(patch, name, (before.Find(name), value), place);
        }

        if (retain && patch.Members.Count > 0 && after.Members.Count > 0)
        {
            patch.Members["$retainKeys"] = new DocumentList([.. after.Members.Keys.Select(Text)]);
        }

        return patch;
    }

    private static void AddMember(
        DocumentObject patch, string name, (DocumentNode? Before, DocumentNode After) values, PatchSchema place)
    {
        FieldRow? row = place.Find(name);
        switch (values)
        {
            case (DocumentObject before, DocumentObject after) when row is not { IsReplaced: true }:
                DocumentObject changes = Between(before, after, place.Enter(name), row is { RetainsKeys: true });
                if (changes.Members.Count > 0)
                {
                    patch.Members[name] = changes;
                }

                break;
            case (DocumentList { Elements.Count: > 0 } before, DocumentList after) when row?.PatchKey is not null:
                AddList(patch, row, (before, after), place.Enter(name));
                break;
            case (var before, var after) when before?.DeepEquals(after) != true:
                patch.Members[name] = after;
                break;
        }
    }

    private static void AddList(
        DocumentObject patch, FieldRow row, (DocumentList Before, DocumentList After) lists, PatchSchema place)
    {
        if (lists.Before.DeepEquals(lists.After))
        {
            return;
        }

        string key = row.PatchKey!;
        Dictionary<string, DocumentNode> before = lists.Before.Elements.ToDictionary(element => KeyOf(element, key));
        Dictionary<string, DocumentNode> after = lists.After.Elements.ToDictionary(element => KeyOf(element, key));
        IEnumerable<string> deleted = before.Keys.Where(name => !after.ContainsKey(name));
        List<DocumentNode> changes = [.. after
            .Select(element => Change(before.GetValueOrDefault(element.Key), element.Value, row, place))
            .OfType<DocumentNode>()];
        if (key.Length > 0)
        {
            changes.AddRange(deleted.Select(name => Members((key, name), ("$patch", "delete"))));
            patch.Members[$"$setElementOrder/{row.Name}"] =
                new DocumentList([.. after.Keys.Select(name => Members((key, name)))]);
        }
        else
        {
            patch.Members[$"$deleteFromPrimitiveList/{row.Name}"] = new DocumentList([.. deleted.Select(Text)]);
            patch.Members[$"$setElementOrder/{row.Name}"] = lists.After;
        }

        if (changes.Count > 0)
        {
            patch.Members[row.Name] = new DocumentList(changes);
        }
    }

    /// <summary>Null if nothing changed.</summary>
    private static DocumentNode? Change(DocumentNode? before, DocumentNode after, FieldRow row, PatchSchema place)
    {
        if (before is not DocumentObject old)
        {
            return before is null ? after : null;
        }

        DocumentObject change = Between(old, (DocumentObject)after, place, row.RetainsKeys);
        change.Members[row.PatchKey!] = old.Members[row.PatchKey!];
        return change.Members.Count > 1 ? change : null;
    }

    private static string KeyOf(DocumentNode element, string key) =>
        ((DocumentScalar)(key.Length == 0 ? element : ((DocumentObject)element).Members[key])).Text;

    private static DocumentScalar Text(string value) => new(ScalarKind.Text, value);

    private static DocumentObject Members(params (string Name, string Value)[] members)
    {
        var value = new DocumentObject();
        foreach ((string name, string text) in members)
        {
            value.Members[name] = Text(text);
        }

        return value;
    }
}
