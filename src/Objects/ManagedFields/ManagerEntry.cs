using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects.ManagedFields;

/// <summary>An entry of managedFields. Its fields are not parsed until they are read or changed.</summary>
/// <param name="apiVersion">The version in which its fields are named.</param>
/// <param name="text">The manager's fields; null for none.</param>
internal sealed class ManagerEntry(ManagerId name, string apiVersion, RawJson? text = null)
{
    private FieldSet? _fields = text is null ? FieldSet.Empty : null;
    private RawJson? _text = text;

    public ManagerId Name => name;

    public string ApiVersion => apiVersion;

    /// <summary>When the manager last changed the object.</summary>
    public DateTimeOffset? Time { get; set; }

    /// <exception cref="ObjectFormatException">The entry's text is no set of fields.</exception>
    public FieldSet Fields
    {
        get => _fields ??= FieldSetCache.Read(_text!);
        set => (_text, _fields) = (ReferenceEquals(value, _fields) ? _text : null, value);
    }

    /// <summary>True if the fields are already parsed, and empty; this never parses the text.</summary>
    public bool IsKnownEmpty => _fields is { IsEmpty: true };

    /// <summary>False only if the manager has none of the paths.</summary>
    public bool MayHaveAny(FieldSet paths) =>
        !paths.IsEmpty && (_fields is not null || FieldsV1.MayHaveAny(_text!, paths));

    /// <summary>Parses the fields and drops the client's original text.</summary>
    /// <inheritdoc cref="Fields" path="/exception"/>
    public void Normalize() => (_fields, _text) = (Fields, null);

    public ManagedFieldsEntry ToEntry() => new()
    {
        Manager = name.Manager,
        Operation = name.Applies ? "Apply" : "Update",
        ApiVersion = apiVersion,
        Time = Time,
        FieldsType = "FieldsV1",
        FieldsV1 = _text ??= FieldsV1.Write(Fields),
        Subresource = name.Subresource,
    };
}
