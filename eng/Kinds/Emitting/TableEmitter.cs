namespace Keelson.Kinds.Emitting;

/// <summary>Generates the field descriptions that programs can query.</summary>
internal static class TableEmitter
{
    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type)
    {
        code.Line(
            $"private static readonly TypeTable OwnTable = new(\"{type.GroupVersion}\", \"{type.Name}\", static () =>");
        code.Line("[");
        EmitRows(code, catalog, type, type, []);
        code.Line("])");
        code.Line("{");
        code.Line($"    Documentation = {CodeText.Literal(type.Documentation)},");
        code.Line($"    IsAtomic = {(type.IsAtomic ? "true" : "false")},");
        code.Line("};");
        code.Line();
        code.Line("/// <summary>What is known of its fields.</summary>");
        code.Line("internal static TypeTable Table => OwnTable;");
        code.Line();
    }

    /// <param name="catalog">All types.</param>
    /// <param name="owner">The type whose table it is.</param>
    /// <param name="type">The owner, or a type whose fields it has inline.</param>
    /// <param name="around">Numbers of the inline fields that lead there; the outermost first.</param>
    private static void EmitRows(
        CodeText code, TypeCatalog catalog, DescribedType owner, DescribedType type, IReadOnlyList<int> around)
    {
        foreach (DescribedField field in type.Fields)
        {
            if (field.IsInline)
            {
                EmitRows(code, catalog, owner, catalog.Find(owner, field), [.. around, field.Number]);
                continue;
            }

            string facts = string.Join(", ", Encoding(catalog, owner, field, around).Concat(Facts(field)));
            code.Line($"    new FieldRow(\"{field.Name}\", {TypeOf(catalog, owner, field)}) {{ {facts} }},");
        }
    }

    private static IEnumerable<string> Encoding(
        TypeCatalog catalog, DescribedType owner, DescribedField field, IReadOnlyList<int> around)
    {
        yield return $"Number = {field.Number}";
        if (around.Count > 0)
        {
            yield return $"Around = [{string.Join(", ", around)}]";
        }

        if (new Member(catalog, owner, field).IsAlwaysEncoded)
        {
            yield return "IsAlwaysEncoded = true";
        }
    }

    /// <summary>Types can refer to each other in cycles, so references are resolved lazily.</summary>
    private static string TypeOf(TypeCatalog catalog, DescribedType owner, DescribedField field)
    {
        if (Scalar.Find(field.Type) is { } scalar)
        {
            return $"FieldType.{scalar.TableType}";
        }

        DescribedType target = catalog.Find(owner, field);
        return target.HasJsonByHand ? "FieldType.Json" : $"static () => {target.FullName}.Table";
    }

    private static List<string> Facts(DescribedField field)
    {
        List<string> facts = [];
        void Add(bool holds, string fact) => facts.AddRange(holds ? [fact] : []);
        FieldMerging merging = field.Merging;
        Add(field.Shape != FieldShape.Single, $"Shape = FieldShape.{field.Shape}");
        Add(field.IsRequired, "IsRequired = true");
        Add(merging.PatchKey is not null, $"PatchKey = \"{merging.PatchKey}\"");
        Add(merging.RetainsKeys, "RetainsKeys = true");
        Add(merging.IsReplaced, "IsReplaced = true");
        Add(merging.ListKeys.Count > 0, $"ListKeys = [{string.Join(", ", merging.ListKeys.Select(CodeText.Literal))}]");
        Add(field.KnownSince > 0, $"KnownSince = {VersionsEmitter.Literal(field.KnownSince)}");
        Add(merging.IsSet, "IsSet = true");
        Add(merging.IsAtomic, "IsAtomic = true");
        string[] values = [.. (field.PublishedValues ?? field.Checks.Allowed ?? []).Order(StringComparer.Ordinal)];
        Add(values.Length > 0, $"PublishedValues = {CodeText.Literal(string.Join(',', values))}");
        string? value = PublishedDefault(field);
        Add(value is not null, $"PublishedDefault = {CodeText.Literal(value ?? "")}");
        Add(field.Documentation.Length > 0, $"Documentation = {CodeText.Literal(field.Documentation)}");
        return facts;
    }

    /// <summary>
    /// As JSON. Upstream states the zero value of what Go cannot leave out, and only those other defaults that are
    /// marked (kube-openapi, pkg/generators/openapi.go).
    /// </summary>
    private static string? PublishedDefault(DescribedField field)
    {
        bool isSingle = field.Shape == FieldShape.Single;
        if (Scalar.Find(field.Type) is null)
        {
            return isSingle && field.Presence == Presence.Optional ? null : "{}";
        }

        string? own = field.IsDefaultPublished ? field.Default : null;
        return isSingle && field.Presence != Presence.Always && !field.IsDefaultPublished ? null : field.Type switch
        {
            "string" or "strings" => $"\"{own}\"",
            "bool" => own ?? "false",
            "int32" or "int64" or "double" => own ?? "0",
            _ => null,
        };
    }
}
