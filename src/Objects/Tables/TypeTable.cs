namespace Keelson.Objects.Tables;

/// <summary>
/// Describes the fields of a type, for code that works on objects of every kind: patches and OpenAPI. Created on
/// demand.
/// </summary>
internal sealed class TypeTable
{
    private readonly Lazy<IReadOnlyList<FieldRow>> _fields;
    private readonly Lazy<Dictionary<string, FieldRow>> _byName;
    private readonly Lazy<ConversionLayout> _message;

    internal TypeTable(string groupVersion, string name, Func<FieldRow[]> fields)
    {
        Home = groupVersion;
        Name = name;
        _fields = new Lazy<IReadOnlyList<FieldRow>>(fields);
        _byName = new Lazy<Dictionary<string, FieldRow>>(() => Fields.ToDictionary(field => field.Name));
        _message = new Lazy<ConversionLayout>(() => new ConversionLayout(Fields));
    }

    /// <summary>Group and version: "core/v1".</summary>
    public string Home { get; }

    /// <summary>"PodSpec", for example.</summary>
    public string Name { get; }

    public string Documentation { get; init; } = "";

    /// <summary>Server-side apply treats objects of this type as a unit.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>In the order of JSON documents, without kind and apiVersion.</summary>
    public IReadOnlyList<FieldRow> Fields => _fields.Value;

    /// <summary>How JSON documents of the type become protobuf.</summary>
    internal ConversionLayout Message => _message.Value;

    public FieldRow? Find(string name) => _byName.Value.GetValueOrDefault(name);

    public override string ToString() => $"{Home}.{Name}";
}
