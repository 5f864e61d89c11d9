namespace Keelson.Kinds.Emitting;

/// <summary>Generates the class of a described type.</summary>
internal sealed class ClassEmitter
{
    /// <summary>The reader marks fields that it has seen in a 64-bit integer.</summary>
    private const int FieldsMax = 64;

    private readonly CodeText _code;
    private readonly TypeCatalog _catalog;
    private readonly DescribedType _type;
    private readonly List<Member> _members;
    private int _marks;

    private ClassEmitter(CodeText code, TypeCatalog catalog, DescribedType type)
    {
        _code = code;
        _catalog = catalog;
        _type = type;
        _members = [.. Member.Of(catalog, type)];
    }

    private bool IsKind => _type.IsKind;

    /// <summary>Kinds inherit metadata and write their apiVersion and kind first.</summary>
    private string Base => !IsKind ? " : IFieldValues" : $" : {BaseClass}, IDescribedKind, IFieldValues";

    private string BaseClass => _type.HasObjectMeta ? "KubernetesObject" : "ApiDocument";

    private bool IsMetadata => _type.Name == "ObjectMeta";

    private string Override => IsKind ? "override " : "";

    /// <summary>Some object in this one has JSON that its table does not describe.</summary>
    private bool IsWrittenByHand => _catalog.Reachable(_type).Any(static type => type.HasJsonByHand);

    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type) =>
        new ClassEmitter(code, catalog, type).Emit();

    private void Emit()
    {
        if (_members.Count > FieldsMax - 2)
        {
            throw new DescriptionException(
                _type.Path, _type.Line, $"{_type.Name} has more than {FieldsMax - 2} fields");
        }

        _code.Line();
        _code.Summary(_type.Documentation);
        _code.Line(SchemeEmitter.ConverterAttribute);
        _code.Block($"public sealed partial class {_type.Name}{Base}", () =>
        {
            TableEmitter.Emit(_code, _catalog, _type);
            EmitProperties();
            if (!_type.HasJsonByHand)
            {
                EmitJsonReader();
                EmitJsonWriter();
            }

            EmitProtoReader();
            EmitProtoWriter();
            EmitClone();
            EmitEquality();
            EmitFieldValues();
            DefaultsEmitter.Emit(_code, _catalog, _type, _members);
            VersionsEmitter.Emit(_code, _catalog, _type, _members);
            ChecksEmitter.Emit(_code, _catalog, _type, _members);
            if (IsKind && _type.HasObjectMeta)
            {
                ColumnsEmitter.Emit(_code, _catalog, _type);
            }
        });
    }

    private void EmitProperties()
    {
        if (IsKind)
        {
            EmitDefinition(_type.Resource ?? new ResourceNames("", []));
        }

        foreach (Member member in _members.Where(
            member => !_type.HasObjectMeta || !IsKind || member.JsonName != "metadata"))
        {
            member.Declare(_code);
        }
    }

    private void EmitDefinition(ResourceNames names)
    {
        _code.Line("/// <summary>What is known of this kind.</summary>");
        string columns = _type.HasObjectMeta ? ColumnsEmitter.ListMethod : "static () => []";
        _code.Line($"public static KindDescription Definition {{ get; }} = new(ReadJson, ReadMessage, {columns})");
        _code.Line("{");
        _code.Line($"    Group = {CodeText.Literal(_type.GroupVersion.WireGroup)},");
        _code.Line($"    Version = {CodeText.Literal(_type.GroupVersion.Version)},");
        _code.Line($"    Name = {CodeText.Literal(_type.Name)},");
        _code.Line($"    Plural = {CodeText.Literal(names.Plural)},");
        _code.Line($"    ShortNames = [{string.Join(", ", names.ShortNames.Select(CodeText.Literal))}],");
        _code.Line($"    Categories = [{string.Join(", ", names.Categories.Select(CodeText.Literal))}],");
        _code.Line($"    IsNamespaced = {(names.IsClusterScoped ? "false" : "true")},");
        _code.Line($"    Verbs = [{string.Join(", ", names.Verbs.Select(CodeText.Literal))}],");
        _code.Line($"    Subresources = [{string.Join(", ", names.Subresources.Select(CodeText.Literal))}],");
        _code.Line($"    SelectableFields = [{string.Join(", ", SelectableCode.Of(_catalog, _type, names))}],");
        _code.Line($"    Since = {VersionsEmitter.Literal(_type.Since)},");
        _code.Line("    Table = OwnTable,");
        _code.Line($"    HasJsonByHand = {(IsWrittenByHand ? "true" : "false")},");
        _code.Line($"    Shape = {CodeText.Literal(KindShape.Of(_catalog, _type))},");
        _code.Line("};");
        _code.Line();
        _code.Line("public override KindDescription Kind => Definition;");
    }

    private void EmitJsonReader()
    {
        _code.Line();
        if (_type.Details.Count > 0)
        {
            _code.Line("/// <summary>A bit for each field that no table shows.</summary>");
            _code.Line($"private const ulong Details = 0x{_type.Details.Aggregate(0UL, AddBit):x};");
            _code.Line();
        }

        string accepts = $"json.Accept(field, ref seen{(_type.Details.Count > 0 ? ", Details" : "")})";
        _code.Block($"internal static {_type.Name} ReadJson(ref JsonObjectReader json)", () =>
        {
            // Whole objects and their metadata never repeat.
            bool mayShare = !IsKind && !IsMetadata;
            if (mayShare)
            {
                _code.Block(
                    $"if (json.FindShared(typeof({_type.Name}), out SharedKey key) is {_type.Name} shared)",
                    () => _code.Line("return shared;"));
            }

            _code.Line($"var value = new {_type.Name}();");
            _code.Line("ulong seen = 0;");
            _code.Line("bool isObject = json.BeginObject();");
            _code.Block("while (isObject && json.NextProperty())", () =>
            {
                _code.Line("int field = FieldOf(json.Name);");
                _code.Block($"if ({accepts})", () => _code.Block("switch (field)", EmitJsonCases));
            });
            _code.Line(mayShare ? "json.Share(key, value);" : "");
            _code.Line("return value;");
        });
        EmitFieldOf();
    }

    private ulong AddBit(ulong bits, string name)
    {
        int index = _members.FindIndex(member => member.JsonName == name);
        return index >= 0
            ? bits | (1UL << index)
            : throw new DescriptionException(
                _type.Path, _type.Line, $"expected details to name fields of {_type.Name}, found \"{name}\"");
    }

    private void EmitJsonCases()
    {
        for (int index = 0; index < _members.Count; index++)
        {
            if (IsMetadata && _members[index].JsonName == "managedFields")
            {
                _code.Line($"case {index} when json.TrySkipManagedFields(): break;");
            }

            _code.Line($"case {index}: value.{_members[index].Name} = {_members[index].ReadJson}; break;");
        }

        _code.Line("default: json.Skip(); break;");
    }

    /// <summary>Field names are first distinguished by length.</summary>
    private void EmitFieldOf()
    {
        IEnumerable<string> names = _members.Select(member => member.JsonName);
        if (IsKind)
        {
            names = names.Concat(["apiVersion", "kind"]);
        }

        _code.Line();
        _code.Line("private static int FieldOf(ReadOnlySpan<byte> name) => name.Length switch");
        _code.Line("{");
        foreach (var group in names.Select((name, index) => (name, index)).GroupBy(pair => pair.name.Length))
        {
            string tests =
                string.Concat(group.Select(pair => $"name.SequenceEqual(\"{pair.name}\"u8) ? {pair.index} : "));
            _code.Line($"    {group.Key} => {tests}-1,");
        }

        _code.Line("    _ => -1,");
        _code.Line("};");
    }

    private void EmitJsonWriter()
    {
        _code.Line();
        _code.Block($"internal static void WriteJson(JsonWriter json, {_type.Name} value)", () =>
        {
            if (IsKind && _type.HasObjectMeta)
            {
                // A nested kind also writes apiVersion and kind.
                _code.Line("ObjectJson.Write(json, value);");
                return;
            }

            _code.Line("json.BeginObject();");
            _code.Line("value.WriteFields(json);");
            _code.Line("json.EndObject();");
        });
        _code.Line();
        _code.Block($"internal {Override}void WriteFields(JsonWriter json)", () =>
        {
            foreach (Member member in _members)
            {
                member.WriteJson(_code);
            }
        });
    }

    private void EmitProtoReader()
    {
        _code.Line();
        _code.Line(
            $"internal static {_type.Name} ReadProto(ref ProtoObjectReader proto) => ReadMessage(proto.Message());");
        _code.Line();
        _code.Block($"internal static {_type.Name} ReadMessage(ProtoObjectReader proto)", () =>
        {
            _code.Line($"var value = new {_type.Name}();");
            EmitProtoLoop(_type);
            _code.Line("return value;");
        });
        EmitInlineReaders(_type);
    }

    private void EmitInlineReaders(DescribedType type)
    {
        foreach (DescribedType inline in type.Fields.Where(field => field.IsInline).Select(
            field => _catalog.Find(_type, field)))
        {
            _code.Line();
            _code.Block($"private static void Read{inline.Name}(ProtoObjectReader proto, {_type.Name} value)",
                () => EmitProtoLoop(inline));
            EmitInlineReaders(inline);
        }
    }

    private void EmitProtoLoop(DescribedType type) =>
        _code.Block("while (proto.Next())", () => _code.Block("switch (proto.Field)", () =>
    {
        foreach (DescribedField field in type.Fields)
        {
            _code.Line(field.IsInline
                ? $"case {field.Number}: Read{_catalog.Find(_type, field).Name}(proto.Message(), value); break;"
                : $"case {field.Number}: value.{MemberOf(field).Name} = {MemberOf(field).ReadProto}; break;");
        }

        _code.Line("default: proto.Skip(); break;");
    }));

    private void EmitProtoWriter()
    {
        _code.Line();
        _code.Block($"internal static void WriteProto(ProtoBuffer proto, int field, {_type.Name} value)", () =>
        {
            _code.Line("int mark = proto.BeginMessage(field);");
            _code.Line("value.WriteFields(proto);");
            _code.Line("proto.EndMessage(mark);");
        });
        _code.Line();
        _code.Block($"internal {Override}void WriteFields(ProtoBuffer proto)", () => EmitProtoFields(_type));
    }

    /// <summary>Sorted by field number, as in Go's generated code.</summary>
    private void EmitProtoFields(DescribedType type)
    {
        foreach (DescribedField field in type.Fields.OrderBy(field => field.Number))
        {
            if (!field.IsInline)
            {
                MemberOf(field).WriteProto(_code);
                continue;
            }

            string mark = $"mark{++_marks}";
            _code.Line($"int {mark} = proto.BeginMessage({field.Number});");
            EmitProtoFields(_catalog.Find(_type, field));
            _code.Line($"proto.EndMessage({mark});");
        }
    }

    private Member MemberOf(DescribedField field) => _members.Find(member => member.JsonName == field.Name)!;

    private void EmitClone()
    {
        if (IsMetadata)
        {
            _code.Line();
            _code.Line("internal ObjectMeta ShallowClone() => (ObjectMeta)MemberwiseClone();");
        }

        _code.Line();
        _code.Line("/// <summary>A copy that shares nothing which can change.</summary>");
        _code.Line($"public {Override}{_type.Name} Clone() => Clone(normalizes: false);");
        _code.Line();
        _code.Line($"internal {Override}{_type.Name} Clone(bool normalizes) => new()");
        _code.Line("{");
        foreach (Member member in _members)
        {
            _code.Line($"    {member.Name} = {member.Clone},");
        }

        _code.Line("};");
    }

    private void EmitFieldValues()
    {
        _code.Line();
        _code.Line("object? IFieldValues.ValueAt(int index) => index switch");
        _code.Line("{");
        for (int index = 0; index < _members.Count; index++)
        {
            _code.Line($"    {index} => {_members[index].WrittenValue},");
        }

        _code.Line("    _ => null,");
        _code.Line("};");
    }

    private void EmitEquality()
    {
        _code.Line();
        _code.Line("/// <summary>Whether everything in them is equal; null and empty lists are.</summary>");
        _code.Line(IsKind
            ? $"public override bool DeepEquals(ApiDocument? other) => AreEqual(this, other as {_type.Name});"
            : $"public bool DeepEquals({_type.Name}? other) => AreEqual(this, other);");
        _code.Line();
        _code.Line($"internal static bool AreEqual({_type.Name}? left, {_type.Name}? right) =>");
        _code.Line(
            "    ReferenceEquals(left, right) || (left is not null && right is not null && left.HasFieldsOf(right));");
        _code.Line();
        _code.Line($"private bool HasFieldsOf({_type.Name} other) =>");
        IEnumerable<string> tests = _members.Select(member => member.AreEqual);
        _code.Line($"    {string.Join("\n        && ", tests.DefaultIfEmpty("true"))};");
    }
}
