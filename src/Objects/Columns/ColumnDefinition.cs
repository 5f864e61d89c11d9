namespace Keelson.Objects.Columns;

/// <summary>The definition of a table's column.</summary>
/// <param name="Name">kubectl shows the name in upper case.</param>
/// <param name="Type">"string", "integer", "boolean" or "date".</param>
/// <param name="Description">For people.</param>
internal sealed record ColumnDefinition(string Name, string Type, string Description)
{
    /// <summary>"name" for the column with the object's name.</summary>
    public string Format { get; init; } = "";

    /// <summary>Only shown by <c>kubectl get -o wide</c>.</summary>
    public bool IsWide
    {
        get => Priority > 0;
        init => Priority = value ? 1 : 0;
    }

    /// <summary>Zero for the columns that are always shown.</summary>
    public int Priority { get; init; }
}
