namespace Keelson.Cel.Types;

/// <summary>A type, for the checker and of values. Immutable; objects are told apart by their names.</summary>
internal sealed class CelType
{
    public const string OptionalName = "optional_type";

    public static readonly CelType Dyn = new(CelKind.Dyn, "dyn");
    public static readonly CelType Error = new(CelKind.Error, "error");
    public static readonly CelType Null = new(CelKind.Null, "null_type");
    public static readonly CelType Bool = new(CelKind.Bool, "bool");
    public static readonly CelType Int = new(CelKind.Int, "int");
    public static readonly CelType Uint = new(CelKind.Uint, "uint");
    public static readonly CelType Double = new(CelKind.Double, "double");
    public static readonly CelType String = new(CelKind.String, "string");
    public static readonly CelType Bytes = new(CelKind.Bytes, "bytes");
    public static readonly CelType Duration = new(CelKind.Duration, "google.protobuf.Duration");
    public static readonly CelType Timestamp = new(CelKind.Timestamp, "google.protobuf.Timestamp");
    public static readonly CelType Type = new(CelKind.Type, "type");
    public static readonly CelType AnyList = ListOf(Dyn);
    public static readonly CelType AnyMap = MapOf(Dyn, Dyn);
    public static readonly CelType AnyOptional = Opaque(OptionalName);

    private readonly Func<string, CelType?>? _findField;

    private CelType(CelKind kind, string name, CelType[]? parameters = null, Func<string, CelType?>? findField = null)
    {
        Kind = kind;
        Name = name;
        Parameters = parameters ?? [];
        _findField = findField;
        IsGeneric = kind == CelKind.Parameter;
        foreach (CelType parameter in Parameters)
        {
            IsGeneric |= parameter.IsGeneric;
            Size += parameter.Size;
        }
    }

    public CelKind Kind { get; }

    /// <summary>Without parameters: "list".</summary>
    public string Name { get; }

    public CelType[] Parameters { get; }

    /// <summary>A type parameter occurs in it.</summary>
    public bool IsGeneric { get; }

    /// <summary>How many types are named when it is written out.</summary>
    public long Size { get; } = 1;

    /// <summary>The type of the value of an optional; null for other types.</summary>
    public CelType? Content => Name == OptionalName && Parameters is [var content] ? content : null;

    public static CelType ListOf(CelType item) => new(CelKind.List, "list", [item]);

    public static CelType MapOf(CelType key, CelType value) => new(CelKind.Map, "map", [key, value]);

    public static CelType OptionalOf(CelType content) => new(CelKind.Opaque, OptionalName, [content]);

    public static CelType TypeOf(CelType type) => new(CelKind.Type, "type", [type]);

    public static CelType Opaque(string name) => new(CelKind.Opaque, name);

    public static CelType Parameter(string name) => new(CelKind.Parameter, name);

    /// <summary>An object type's values are maps with the names of the fields as keys.</summary>
    public static CelType Object(string name, IReadOnlyDictionary<string, CelType> fields) =>
        Object(name, fields.GetValueOrDefault);

    /// <summary>An object whose fields are made when an expression names them.</summary>
    public static CelType Object(string name, Func<string, CelType?>? findField = null) =>
        new(CelKind.Object, name, null, findField);

    /// <summary>False for the objects of libraries, which only have functions.</summary>
    public bool HasFields => _findField is not null;

    public CelType? FindField(string name) => _findField?.Invoke(name);

    public CelType With(CelType[] parameters) => new(Kind, Name, parameters);

    public bool IsSameAs(CelType other)
    {
        if (ReferenceEquals(this, other))
        {
            return true;
        }

        bool isSame = Kind == other.Kind && Name == other.Name && Parameters.Length == other.Parameters.Length;
        for (int index = 0; isSame && index < Parameters.Length; index++)
        {
            isSame = Parameters[index].IsSameAs(other.Parameters[index]);
        }

        return isSame;
    }

    /// <summary>As in messages of the checker: "map(string, timestamp)".</summary>
    public override string ToString() => Kind switch
    {
        CelKind.Duration => "duration",
        CelKind.Timestamp => "timestamp",
        CelKind.Null => "null",
        CelKind.Error => "!error!",
        _ => Parameters.Length == 0 ? Name : $"{Name}({string.Join(", ", Parameters.AsEnumerable())})",
    };
}
