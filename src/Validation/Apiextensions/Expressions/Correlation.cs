using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>A value and the one that it replaces (apiserver, pkg/cel/common: equality.go, maplist.go).</summary>
internal sealed class Correlation(DocumentNode value, DocumentNode before, Schema schema)
{
    private bool? _isUnchanged;

    /// <summary>Keyed lists may have another order. What the schema does not describe counts as changed.</summary>
    public bool IsUnchanged => _isUnchanged ??= AreEqual(value, before, schema);

    /// <summary>Finds the old item that corresponds to an item of a list; only those of keyed lists have one.</summary>
    public static Func<DocumentNode, DocumentNode?> OldItemFinder(DocumentNode? before, Schema list)
    {
        if (list.ListType != ListType.Map || before is not DocumentList oldList)
        {
            return static _ => null;
        }

        ILookup<string?, DocumentNode> byKey = oldList.Elements.ToLookup(item => KeyOf(item, list));
        return item => KeyOf(item, list) is { } key ? byKey[key].FirstOrDefault() : null;
    }

    private static string? KeyOf(DocumentNode item, Schema list)
    {
        DocumentScalar?[] keys =
            [.. list.ListKeys.Select(name => (item as DocumentObject)?.Find(name) as DocumentScalar)];
        return keys.Any(static key => key is null or { IsNull: true })
            ? null
            : string.Concat(keys.Select(static key => $"{key?.Kind}{key?.Text.Length}:{key?.Text}"));
    }

    private static bool AreEqual(DocumentNode value, DocumentNode? before, Schema? schema)
    {
        if (before is null || schema is null)
        {
            return false;
        }

        if (value is DocumentObject members && before is DocumentObject old)
        {
            return members.Members.Count == old.Members.Count
                && members.Members.All(
                    member => AreEqual(member.Value, old.Find(member.Key), schema.Member(member.Key)));
        }

        if (schema.ListType == ListType.Map && value is DocumentList list && before is DocumentList oldList)
        {
            Func<DocumentNode, DocumentNode?> find = OldItemFinder(oldList, schema);
            return list.Elements.Count == oldList.Elements.Count
                && list.Elements.All(item => AreEqual(item, find(item), schema.Items));
        }

        return value.DeepEquals(before);
    }
}
