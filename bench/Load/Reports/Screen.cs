using System.Globalization;
using Spectre.Console;

namespace Keelson.Bench.Load.Reports;

/// <summary>The console output: progress lines, tables and a verdict. Scripts read the JSON lines instead.</summary>
internal static class Screen
{
    private const int RedirectedColumns = 140;

    /// <summary>Without a terminal: no escape codes, and tables that are not folded to eighty columns.</summary>
    public static void Adapt()
    {
        if (Console.IsOutputRedirected)
        {
            AnsiConsole.Console = AnsiConsole.Create(new AnsiConsoleSettings
            {
                Ansi = AnsiSupport.No,
                ColorSystem = ColorSystemSupport.NoColors,
            });
            AnsiConsole.Profile.Width = RedirectedColumns;
        }
    }

    public static void Progress(string text) =>
        AnsiConsole.MarkupLineInterpolated(CultureInfo.InvariantCulture, $"[grey]{Plain(text)}[/]");

    public static void Round(string name, Measurement item)
    {
        Progress($"  {name,-14} {item.OperationsPerSecond,8:N0} op/s {Number(item.CpuMicrosPerOperation),7} us CPU/op  "
            + $"p50 {item.P50Micros,7:N0} us  p99 {item.P99Micros,7:N0} us");
        foreach (string warning in item.FindWarnings())
        {
            Progress($"  {warning}");
        }
    }

    /// <summary>Replaces control characters, with which a server's text could command the terminal.</summary>
    public static string Plain(string text) =>
        string.Concat(text.Select(static letter => char.IsControl(letter) && letter != '\n' ? ' ' : letter));

    /// <summary>A small table of facts: one row a server.</summary>
    public static void Show(string title, IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows)
    {
        Console.WriteLine(title);
        Table table = new();
        table.AddColumns(columns.Select(Markup.Escape).ToArray());
        foreach (IReadOnlyList<string> row in rows)
        {
            table.AddRow(row.Select(Markup.Escape).ToArray());
        }

        AnsiConsole.Write(table);
    }

    public static string Number(double value) => value switch
    {
        double.NaN => "unknown",
        >= 100 => value.ToString("N0", CultureInfo.InvariantCulture),
        >= 10 => value.ToString("N1", CultureInfo.InvariantCulture),
        >= 0.1 => value.ToString("N2", CultureInfo.InvariantCulture),
        _ => value.ToString("N4", CultureInfo.InvariantCulture),
    };
}
