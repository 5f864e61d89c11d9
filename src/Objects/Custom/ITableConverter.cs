using Keelson.Objects.Tables;

namespace Keelson.Objects.Custom;

/// <summary>A converter of a built-in type.</summary>
internal interface ITableConverter
{
    /// <summary>Null if no table describes the type's JSON.</summary>
    TypeTable? Table { get; }
}
