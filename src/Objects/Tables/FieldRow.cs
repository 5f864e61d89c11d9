namespace Keelson.Objects.Tables;

/// <summary>Describes a field.</summary>
internal sealed record FieldRow(string Name, FieldType Type)
{
    private readonly Func<TypeTable>? _object;

    internal FieldRow(string name, Func<TypeTable> table)
        : this(name, FieldType.Object)
    {
        _object = table;
    }

    public FieldShape Shape { get; init; }

    /// <summary>Fields of the object in this field; null for other types.</summary>
    public TypeTable? Object => _object?.Invoke();

    public string Documentation { get; init; } = "";

    /// <summary>Must be set by clients.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Strategic merge patches merge this list, and match its objects by this field.</summary>
    public string? PatchKey { get; init; }

    /// <summary>Strategic merge patches remove the fields that they do not list.</summary>
    public bool RetainsKeys { get; init; }

    /// <summary>Strategic merge patches replace this list, which the OpenAPI document states explicitly.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>Server-side apply matches the list's objects by these fields.</summary>
    public IReadOnlyList<string> ListKeys { get; init; } = [];

    /// <summary>Server-side apply treats the list as a set.</summary>
    public bool IsSet { get; init; }

    /// <summary>Server-side apply treats the value as a unit.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>The first version whose types have the field; less than any if all have it.</summary>
    internal KubernetesVersion KnownSince { get; init; }

    /// <summary>The enum in OpenAPI, separated by commas; for a list or map, that of its elements.</summary>
    internal string? PublishedValues { get; init; }

    /// <summary>The default in OpenAPI 3, as JSON; for a list or map, that of its elements.</summary>
    internal string? PublishedDefault { get; init; }

    /// <summary>The field number in protobuf.</summary>
    internal int Number { get; init; }

    /// <summary>
    /// The field numbers of the wrapper messages that protobuf has around this field and JSON does not.
    /// </summary>
    internal IReadOnlyList<int> Around { get; init; } = [];

    /// <summary>Protobuf has the field even if it is zero or empty.</summary>
    internal bool IsAlwaysEncoded { get; init; }
}
