namespace Keelson.Kinds.Emitting;

/// <summary>A field of a generated class, with the code that reads, writes, copies and compares it.</summary>
internal sealed class Member
{
    private readonly DescribedField _field;
    private readonly Scalar? _scalar;
    private readonly DescribedType? _object;
    private readonly string _element;
    private readonly string _codec;
    private readonly string _orZeroTime;

    public Member(TypeCatalog catalog, DescribedType type, DescribedField field)
    {
        _field = field;
        _scalar = Scalar.Find(field.Type);
        _object = _scalar is null ? catalog.Find(type, field) : null;
        _element = _scalar?.CSharp ?? _object!.FullName;
        _codec = _scalar?.Codec ?? _element;
        // Go tells a pointer to the zero time from no pointer. A zero deletionTimestamp must not delete anything.
        _orZeroTime = field is { Type: "time" or "microTime", Presence: Presence.Optional }
            && type.Name is not ("ObjectMeta" or "ManagedFieldsEntry")
                ? " ?? DateTimeOffset.MinValue"
                : "";
        // In C# a member cannot have the name of its class.
        Name = field.Property == type.Name ? $"{field.Property}Value" : field.Property;
    }

    /// <summary>All fields of a class; inline fields belong to the surrounding object.</summary>
    public static IEnumerable<Member> Of(TypeCatalog catalog, DescribedType type) => Of(catalog, type, type.Fields);

    public string Name { get; }

    public DescribedField Field => _field;

    /// <summary>The type of the value or element, if it is no object.</summary>
    public Scalar? Scalar => _scalar;

    /// <summary>The type of the value or element, if it is an object.</summary>
    public DescribedType? Object => _object;

    public string JsonName => _field.Name;

    public int Number => _field.Number;

    private bool IsObject => _scalar is null;

    private bool IsSingle => _field.Shape == FieldShape.Single;

    /// <summary>The field is never null.</summary>
    public bool IsNeverNull =>
        IsSingle && _field.Presence != Presence.Optional && (IsObject || _scalar!.Zero is not null);

    /// <summary>Protobuf has the field even if it is zero or empty.</summary>
    public bool IsAlwaysEncoded => IsNeverNull
        || (IsSingle && _field.Presence != Presence.Optional && _scalar is { IsNullableByCodec: true });

    private string Type => _field.Shape switch
    {
        FieldShape.List => $"List<{Item}>?",
        FieldShape.Map => $"Dictionary<string, {Item}>?",
        _ => IsNeverNull ? _element : $"{_element}?",
    };

    /// <summary>The type of an element of a list or map.</summary>
    private string Item => _scalar is { IsNullableByCodec: true } ? $"{_element}?" : _element;

    /// <summary>The value of a map entry without one.</summary>
    private string AbsentItem => IsObject ? "new()"
        : _scalar!.IsNullableByCodec ? "null"
        : _scalar.Zero ?? "[]";

    public void Declare(CodeText code)
    {
        string initializer =
            !IsNeverNull ? "" : IsObject ? " = new();" : _scalar!.CSharp == "string" ? " = \"\";" : "";
        code.Line();
        code.Summary(_field.Documentation);
        code.Line($"public {Type} {Name} {{ get; set; }}{initializer}");
    }

    public string ReadJson => _field.Shape switch
    {
        FieldShape.List when _field.Presence == Presence.Always =>
            $"ListCodec.NullIfEmpty(ListCodec.ReadJson(ref json, {_codec}.ReadJson))",
        FieldShape.List => $"ListCodec.ReadJson(ref json, {_codec}.ReadJson)",
        FieldShape.Map => $"MapCodec.ReadJson(ref json, {_codec}.ReadJson)",
        _ => $"{_codec}.ReadJson(ref json){_orZeroTime}",
    };

    public void WriteJson(CodeText code)
    {
        if (IsWritten is { } condition)
        {
            code.Block($"if ({condition})", () => WriteProperty(code));
            return;
        }

        WriteProperty(code);
    }

    public string ReadProto => _field.Shape switch
    {
        FieldShape.List => $"ListCodec.Add({Target}, {_codec}.ReadProto(ref proto))",
        FieldShape.Map => $"MapCodec.Add({Target}, ref proto, {_codec}.ReadProto, {AbsentItem})",
        _ => $"{_codec}.ReadProto(ref proto){_orZeroTime}",
    };

    public void WriteProto(CodeText code)
    {
        string write = _field.Shape switch
        {
            FieldShape.List => $"ListCodec.WriteProto(proto, {Number}, {Name}, {_codec}.WriteProto);",
            FieldShape.Map => $"MapCodec.WriteProto(proto, {Number}, {Name}, {_codec}.WriteProto);",
            _ => $"{_codec}.WriteProto(proto, {Number}, {Value});",
        };
        if (IsSingle && !IsAlwaysEncoded)
        {
            code.Block($"if ({Name} is not null)", () => code.Line(write));
            return;
        }

        code.Line(write);
    }

    /// <summary>An expression for the copy, which may use the parameter <c>normalizes</c>.</summary>
    public string Clone => _field.Shape switch
    {
        FieldShape.List => $"ListCodec.Clone({Name}, normalizes, {DropsEmpty}{CloneElement})",
        FieldShape.Map => $"MapCodec.Clone({Name}, normalizes, {DropsEmpty}{CloneElement})",
        _ when IsObject => $"{Name}{(IsNeverNull ? "" : "?")}.Clone(normalizes)",
        _ when _field.Type is "time" or "microTime" or "quantity" =>
            $"normalizes{(IsNeverNull ? "" : $" && {Name} is not null")} ? {_codec}.Normalize({Value}) : {Name}",
        _ when _field.Type == "bytes" && OmitsEmpty => $"normalizes && {Name} is [] ? null : {Name}",
        _ => Name,
    };

    /// <summary>An expression for <c>IFieldValues.ValueAt</c>.</summary>
    public string WrittenValue => IsWritten is { } condition ? $"{condition} ? (object?){Name} : null"
        : IsNeverNull ? Name
        : $"(object?){Name} ?? IFieldValues.Null";

    public string AreEqual => _field.Shape switch
    {
        FieldShape.List => $"ListCodec.AreEqual({Name}, other.{Name}, {EqualElements})",
        FieldShape.Map => $"MapCodec.AreEqual({Name}, other.{Name}, {EqualElements})",
        _ when IsObject => $"{_codec}.AreEqual({Name}, other.{Name})",
        _ when _scalar!.CSharp == "byte[]" => $"BytesCodec.AreEqual({Name}, other.{Name})",
        _ when _scalar.CSharp == "RawJson" => $"Equals({Name}, other.{Name})",
        _ => $"{Name} == other.{Name}",
    };

    private string Target => $"value.{Name}";

    /// <summary>An expression for the value after a null check.</summary>
    private string Value =>
        IsNeverNull || IsObject || _scalar is { IsNullableByCodec: true }
            || _scalar?.CSharp is "string" or "byte[]" or "List<string>"
        ? Name
        : $"{Name}.Value";

    private string CloneElement => IsObject ? ", static (item, normalizes) => item.Clone(normalizes)"
        : _field.Type switch
        {
            "strings" => ", static (item, _) => [.. item]",
            "time" or "microTime" or "quantity" =>
                $", static (item, normalizes) => normalizes ? {_codec}.Normalize(item) : item",
            _ => "",
        };

    private bool OmitsEmpty =>
        _field is { Presence: not (Presence.Always or Presence.Optional), IsAlwaysWritten: false, OmitsZero: false };

    /// <summary>An expression: whether an empty list or map becomes null, as it does on its way through JSON.</summary>
    private string DropsEmpty =>
        OmitsEmpty || _field is { Shape: FieldShape.List, Presence: Presence.Always } ? "normalizes" : "false";

    private string EqualElements => IsObject ? $"{_codec}.AreEqual"
        : _scalar!.CSharp is "byte[]" or "List<string>" ? $"{_scalar.Codec}.AreEqual"
        : _scalar.CSharp == "RawJson" ? "static (left, right) => Equals(left, right)"
        : "static (left, right) => left == right";

    /// <summary>The condition for writing the field to JSON; null if it is always written.</summary>
    private string? IsWritten => _field switch
    {
        { Presence: Presence.Always } or { IsAlwaysWritten: true } => null,
        { Presence: Presence.Optional } or { OmitsZero: true } => $"{Name} is not null",
        { Shape: not FieldShape.Single } => $"{Name} is {{ Count: > 0 }}",
        _ when IsObject || _scalar!.IsNullableByCodec || _scalar.IsStructure => null,
        _ => _scalar.CSharp switch
        {
            "string" => $"{Name}.Length != 0",
            "byte[]" => $"{Name} is {{ Length: > 0 }}",
            "bool" => Name,
            _ => $"{Name} != 0",
        },
    };

    private static IEnumerable<Member> Of(TypeCatalog catalog, DescribedType type, List<DescribedField> fields) =>
        fields.SelectMany(field => field.IsInline
            ? Of(catalog, type, catalog.Find(type, field).Fields)
            : [new Member(catalog, type, field)]);

    private void WriteProperty(CodeText code)
    {
        string write = _field.Shape switch
        {
            FieldShape.List => $"ListCodec.WriteJson(json, {Name}, {_codec}.WriteJson);",
            FieldShape.Map => $"MapCodec.WriteJson(json, {Name}, {_codec}.WriteJson);",
            _ => $"{_codec}.WriteJson(json, {Value});",
        };
        code.Line($"json.Property(\"\\\"{JsonName}\\\":\"u8);");
        bool maybeNull = (_field.Presence == Presence.Always || _field.IsAlwaysWritten) && !IsNeverNull && !(
            IsSingle && _scalar is { IsNullableByCodec: true });
        if (!maybeNull)
        {
            code.Line(write);
            return;
        }

        code.Block($"if ({Name} is null)", () => code.Line("json.Null();"));
        code.Block("else", () => code.Line(write));
    }
}
