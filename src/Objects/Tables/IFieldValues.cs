namespace Keelson.Objects.Tables;

/// <summary>Reads the fields of a generated class by their index in its <see cref="TypeTable"/>.</summary>
internal interface IFieldValues
{
    /// <summary>The value of a field that JSON has as null.</summary>
    static readonly object Null = new();

    /// <summary>The typed value; null if JSON omits the field.</summary>
    object? ValueAt(int index);
}
