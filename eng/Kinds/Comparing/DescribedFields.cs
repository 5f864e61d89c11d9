namespace Keelson.Kinds.Comparing;

/// <summary>The fields of a described type, as they appear in JSON.</summary>
internal static class DescribedFields
{
    public static Dictionary<string, FieldForm> Of(TypeCatalog catalog, DescribedType type) =>
        Flatten(catalog, type, type).ToDictionary(static field => field.Name, field => FormOf(catalog, type, field));

    private static IEnumerable<DescribedField> Flatten(TypeCatalog catalog, DescribedType owner, DescribedType type) =>
        type.Fields.SelectMany(field => field.IsInline
            ? Flatten(catalog, owner, catalog.Find(owner, field))
            : [field]);

    private static FieldForm FormOf(TypeCatalog catalog, DescribedType owner, DescribedField field)
    {
        string prefix = field.Shape switch
        {
            FieldShape.List => "[]",
            FieldShape.Map => "map[string]",
            _ => "",
        };
        return new FieldForm(prefix + NameOf(catalog, owner, field), MergingOf(field.Merging))
        {
            IsRequired = field.IsRequired,
            Default = field.Default,
            Allowed = field.Checks.Allowed ?? [],
        };
    }

    private static string NameOf(TypeCatalog catalog, DescribedType owner, DescribedField field) =>
        field.Type == "strings" ? "[]string"
        : Scalar.Find(field.Type) is not null ? field.Type
        : catalog.Find(owner, field) is { HasJsonByHand: false } target ? target.Name
        : "json";

    private static string MergingOf(FieldMerging merging) => MergeMarkerText.Join(
        merging.PatchKey,
        merging.RetainsKeys,
        merging.ListKeys,
        merging.IsSet ? "set" : merging.IsAtomic ? "atomic" : "");
}
