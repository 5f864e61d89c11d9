using Keelson.Objects.Tables;

namespace Keelson.Objects.Patches;

/// <summary>
/// Strategic merge patch. Like a merge patch, but the schema says which lists are merged and by which key, and members
/// whose names begin with a dollar are directives (apimachinery, pkg/util/strategicpatch/patch.go).
/// </summary>
internal static class StrategicMergePatch
{
    /// <summary>Directive of an object or list element: "replace" or "delete".</summary>
    public const string Directive = "$patch";

    /// <summary>Lists the names to keep; all others are removed.</summary>
    private const string RetainKeys = "$retainKeys";

    /// <summary>Followed by a slash and a list's name: scalars to remove from it.</summary>
    private const string Deletion = "$deleteFromPrimitiveList";

    /// <summary>Followed by a slash and a list's name: the order of its elements.</summary>
    private const string Order = "$setElementOrder";

    /// <param name="current">Modified; the result reuses its nodes.</param>
    /// <param name="table">The schema of the object's type; null if unknown.</param>
    /// <exception cref="PatchException">The patch is invalid or cannot be applied.</exception>
    public static DocumentObject Apply(DocumentObject current, DocumentObject patch, TypeTable? table) =>
        Merge(current, patch, new PatchSchema(table));

    internal static DocumentObject Merge(DocumentObject current, DocumentObject patch, PatchSchema schema)
    {
        if (patch.Find(Directive) is { } directive)
        {
            return ApplyDirective(directive, patch);
        }

        Retain(current, patch);
        MergeOrdered(current, patch, schema);
        foreach ((string name, DocumentNode value) in patch.Members)
        {
            bool isDeletion = name.StartsWith(Deletion, StringComparison.Ordinal);
            string field = isDeletion ? FieldOf(name, Deletion) ?? throw StrategicErrors.BadPrimitiveList : name;
            if (value.IsNull)
            {
                current.Members.Remove(field);
            }
            else
            {
                MergeMember(current, field, value, schema, isDeletion);
            }
        }

        return current;
    }

    /// <summary>
    /// Prepares a value that has no counterpart in the object: removes nulls and deletions. Null if the value deletes
    /// itself.
    /// </summary>
    internal static DocumentNode? Clean(DocumentNode value)
    {
        switch (value)
        {
            case DocumentObject found when found.Find(Directive) is not null:
                return null;
            case DocumentObject found:
                foreach ((string name, DocumentNode member) in found.Members)
                {
                    if (member.IsNull || Clean(member) is null)
                    {
                        found.Members.Remove(name);
                    }
                }

                return found;
            case DocumentList list:
                list.Elements.RemoveAll(element => Clean(element) is null);
                return list;
            default:
                return value;
        }
    }

    private static DocumentObject ApplyDirective(DocumentNode directive, DocumentObject patch)
    {
        switch ((directive as DocumentScalar)?.Text)
        {
            case "replace":
                patch.Members.Remove(Directive);
                return patch;
            case "delete":
                return new DocumentObject();
            default:
                throw StrategicErrors.Directive(directive, patch);
        }
    }

    private static void MergeMember(
        DocumentObject current, string name, DocumentNode value, PatchSchema schema, bool isDeletion)
    {
        DocumentNode? before = current.Find(name);
        FieldRow? row = schema.Find(name);
        DocumentNode? after = (before, value) switch
        {
            (DocumentObject, DocumentObject) when row is { IsReplaced: true } => value,
            (DocumentObject old, DocumentObject changes) => Merge(old, changes, schema.Enter(name)),
            (DocumentList old, DocumentList deleted) when isDeletion =>
                new ListMerge(row, schema.Enter(name)).Delete(old, deleted),
            (DocumentList old, DocumentList changes) when row?.PatchKey is not null =>
                new ListMerge(row, schema.Enter(name)).Merge(old, changes),
            (DocumentList, DocumentList) => value,
            _ when isDeletion => before,
            _ => Clean(value),
        };
        if (after is not null)
        {
            current.Members[name] = after;
        }
        else
        {
            current.Members.Remove(name);
        }
    }

    private static void Retain(DocumentObject current, DocumentObject patch)
    {
        if (!patch.Members.Remove(RetainKeys, out DocumentNode? retained))
        {
            return;
        }

        DocumentList list = retained as DocumentList ?? throw StrategicErrors.BadRetainKeys;
        var names = new HashSet<string>(list.Elements.OfType<DocumentScalar>().Select(name => name.Text));
        foreach ((string name, DocumentNode value) in patch.Members)
        {
            bool isDirective = name.StartsWith(Deletion, StringComparison.Ordinal)
                || name.StartsWith(Order, StringComparison.Ordinal);
            if (!value.IsNull && !isDirective && !names.Contains(name))
            {
                throw StrategicErrors.BadRetainKeys;
            }
        }

        foreach (string name in current.Members.Keys)
        {
            if (!names.Contains(name))
            {
                current.Members.Remove(name);
            }
        }
    }

    /// <summary>Merges the lists for which the patch gives an order, and removes them from the patch.</summary>
    private static void MergeOrdered(DocumentObject current, DocumentObject patch, PatchSchema schema)
    {
        foreach ((string directive, DocumentNode value) in patch.Members)
        {
            if (!directive.StartsWith(Order, StringComparison.Ordinal))
            {
                continue;
            }

            patch.Members.Remove(directive);
            string name = FieldOf(directive, Order) ?? throw StrategicErrors.BadElementOrder;
            DocumentList order = value as DocumentList ?? throw StrategicErrors.Type("[]interface {}", value);
            DocumentList? before = ListOf(current, name);
            DocumentList? changes = ListOf(patch, name);
            if (schema.Fields is { } table && table.Find(name) is null)
            {
                throw StrategicErrors.Unnamed(
                    $"unable to find api field in struct {table.Name} for the json field \"{name}\"");
            }

            var merge = new ListMerge(schema.Find(name), schema.Enter(name));
            if (merge.Merge(before, changes, order) is { } merged)
            {
                current.Members[name] = merged;
                patch.Members.Remove(name);
            }
        }
    }

    private static DocumentList? ListOf(DocumentObject value, string name) => value.Find(name) switch
    {
        null => null,
        DocumentList list => list,
        { } other => throw StrategicErrors.Type("[]interface {}", other),
    };

    /// <summary>Null if the directive names no list.</summary>
    private static string? FieldOf(string directive, string prefix) =>
        directive.Length > prefix.Length && directive[prefix.Length] == '/' ? directive[(prefix.Length + 1)..] : null;
}
