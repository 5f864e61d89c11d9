namespace Keelson.Objects.Tables;

/// <summary>A field that field selectors support, in addition to name and namespace.</summary>
/// <param name="Name">The name in selectors.</param>
/// <param name="Paths">The path in stored objects. Further paths are used if the first is empty.</param>
/// <param name="Absent">The value if the field is not set.</param>
internal sealed record SelectableField(string Name, string[] Paths, string Absent)
{
    /// <summary>The segments of each path.</summary>
    public string[][] Segments { get; } = [.. Paths.Select(path => path.Split('.'))];
}
