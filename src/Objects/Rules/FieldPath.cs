namespace Keelson.Objects.Rules;

/// <summary>The path of a field: <c>spec.containers[0].image</c>. Formatted only for an error.</summary>
internal sealed class FieldPath
{
    private readonly FieldPath? _parent;
    private readonly string _name;
    private readonly int _index;

    private FieldPath(FieldPath? parent, string name, int index)
    {
        _parent = parent;
        _name = name;
        _index = index;
    }

    public static FieldPath Of(string name) => new(null, name, -1);

    /// <summary>A nested field.</summary>
    public static FieldPath Of(string name, string child) => Of(name).Child(child);

    public FieldPath Child(string name) => new(this, name, -1);

    /// <summary>An element of a list.</summary>
    public FieldPath At(int index) => new(this, "", index);

    /// <summary>A value of a map.</summary>
    public FieldPath Key(string key) => new(this, $"[{key}]", -1);

    public override string ToString() =>
        _index >= 0 ? string.Create(CultureInfo.InvariantCulture, $"{_parent}[{_index}]")
        : _parent is null ? _name
        : _name.StartsWith('[') ? $"{_parent}{_name}"
        : $"{_parent}.{_name}";
}
