namespace Keelson.Objects.Tables;

/// <summary>The type of a field; of its elements for lists and maps.</summary>
internal enum FieldType
{
    Object,
    Text,
    Bool,
    Int32,
    Int64,
    Double,
    Bytes,
    Time,
    MicroTime,
    Quantity,
    IntOrString,

    /// <summary>Arbitrary JSON.</summary>
    Json,

    /// <summary>A list of strings, as the value of a map.</summary>
    Strings,
}
