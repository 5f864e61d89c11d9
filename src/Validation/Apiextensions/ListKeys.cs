using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// What tells the items of sets and keyed lists apart (apiextensions-apiserver, pkg/apiserver/schema/listtype).
/// </summary>
internal static class ListKeys
{
    /// <summary>The item of a set, or the keys of an item of a keyed list.</summary>
    public static DocumentNode Of(DocumentNode item, Schema list)
    {
        if (list.ListType == ListType.Set)
        {
            return item;
        }

        var keys = new DocumentObject();
        foreach (string name in list.ListKeys)
        {
            if ((item as DocumentObject)?.Find(name) is { } key)
            {
                keys.Members[name] = key;
            }
        }

        return keys;
    }

    /// <summary>Reports each item's second occurrence, anywhere in an object.</summary>
    public static void CheckUnique(DocumentObject value, Schema schema, FieldFaults errors) =>
        ValueWalker.Visit(value, schema, field: null, (part, own, field) =>
        {
            if (own.ListType != ListType.Atomic && part is DocumentList list)
            {
                CheckUnique(list.Elements, own, field!, errors);
            }
        });

    private static void CheckUnique(List<DocumentNode> items, Schema list, FieldPath field, FieldFaults errors)
    {
        if (list.ListType == ListType.Map
            && items.FindIndex(static item => item is not DocumentObject && !item.IsNull) is >= 0 and var wrong)
        {
            errors.Invalid(
                field.At(wrong), Documents.ToFieldValue(items[wrong]),
                "must be an object for an array of list-type map");
            return;
        }

        Dictionary<string, int> seen = [];
        for (int index = 0; items.Count > 1 && index < items.Count; index++)
        {
            DocumentNode key = Of(items[index], list);
            string text = Documents.TextOf(key);
            if ((seen[text] = seen.GetValueOrDefault(text) + 1) == 2)
            {
                errors.Duplicate(field.At(index), Documents.ToFieldValue(key));
            }
        }
    }
}
