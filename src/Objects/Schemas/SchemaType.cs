namespace Keelson.Objects.Schemas;

/// <summary>The type of a value in a schema.</summary>
internal enum SchemaType
{
    /// <summary>The schema names none.</summary>
    Any,
    Object,
    Array,
    String,
    Integer,
    Number,
    Boolean,
    IntOrString,
}
