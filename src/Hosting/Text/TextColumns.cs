namespace Keelson.Hosting.Text;

internal static class TextColumns
{
    /// <summary>The lines of a table, with two spaces between its columns.</summary>
    public static IEnumerable<string> Align(IReadOnlyList<string[]> rows)
    {
        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        return rows.Select(row => string.Join("  ", row.Select((cell, at) => cell.PadRight(widths[at]))).TrimEnd());
    }
}
