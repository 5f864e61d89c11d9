namespace Keelson.Objects.Tables;

/// <summary>Whether a field is a single value or a collection.</summary>
internal enum FieldShape
{
    Single,
    List,

    /// <summary>A map with string keys.</summary>
    Map,
}
