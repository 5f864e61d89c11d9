using System.Text;

namespace Keelson.ApiServer.FlowControl;

/// <summary>Comma-separated columns, aligned as Go's text/tabwriter aligns them in kube-apiserver's dumps.</summary>
internal static class DumpTable
{
    private const int WidthMin = 8;

    /// <summary>All rows are padded to the longest cell, so one client's long path would inflate them all.</summary>
    private const int CellLengthMax = 512;

    /// <param name="header">The names of the columns, with spaces between them.</param>
    public static string Format(string header, IEnumerable<object[]> rows)
    {
        string[][] lines = [header.Split(' '), .. rows.Select(static row => Array.ConvertAll(row, TextOf))];
        int[] widths =
        [
            .. Enumerable.Range(0, lines[0].Length - 1)
                .Select(column => Math.Max(WidthMin, lines.Max(line => line[column].Length) + ", ".Length)),
        ];
        var text = new StringBuilder();
        foreach (string[] line in lines)
        {
            foreach ((string cell, int width) in line.Zip(widths))
            {
                text.Append(cell).Append(',').Append(' ', width - cell.Length - 1);
            }

            text.Append(line[^1]).Append('\n');
        }

        return text.ToString();
    }

    private static string TextOf(object cell) => cell switch
    {
        string text => Shorten(Escape(Shorten(text))),
        bool isTrue => isTrue ? "true" : "false",
        DateTimeOffset time =>
            time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture),
        _ => string.Create(CultureInfo.InvariantCulture, $"{cell}"),
    };

    private static string Shorten(string text) => text.Length > CellLengthMax ? $"{text[..CellLengthMax]}..." : text;

    /// <summary>Clients choose paths and names, which must not forge cells or rows, or control a terminal.</summary>
    private static string Escape(string text) => text.Any(IsUnsafe)
        ? string.Concat(text.Select(static letter => IsUnsafe(letter) ? $"%{(int)letter:X2}" : $"{letter}"))
        : text;

    private static bool IsUnsafe(char letter) => letter == ',' || char.IsControl(letter);
}
