using System.Text.RegularExpressions;

namespace Keelson.Package.Tests.Releases;

/// <summary>A program's commands and their flags, a line each, as its help has them.</summary>
internal static partial class HelpPages
{
    /// <param name="command">The words that start the command with that name.</param>
    public static async Task<List<string>> ReadAsync(string name, string[] command)
    {
        string help = await Shell.RunAsync(Path.GetTempPath(), command[0], [.. command[1..], "--help"]);
        List<string> lines = [name];
        lines.AddRange(Flags().Matches(help)
            .Where(static line => !line.Groups["refused"].Success)
            .SelectMany(static line => line.Groups["flag"].Captures)
            .Select(flag => $"{name} {flag.Value}"));
        foreach (Match below in Commands().Matches(help))
        {
            foreach (Capture word in below.Groups["command"].Captures)
            {
                lines.AddRange(await ReadAsync($"{name} {word.Value}", [.. command, word.Value]));
            }
        }

        return lines;
    }

    /// <summary>The store lists those of etcd's flags that it refuses, too; they promise nothing.</summary>
    [GeneratedRegex(
        @"^  (?:keelson store )?(?:(?<flag>--?[\w?-]+)(?:, )?)+(?<refused>.*' !$)?", RegexOptions.Multiline)]
    private static partial Regex Flags();

    [GeneratedRegex(
        @"^(?:.*[Cc]ommands:|Tools, .*)\n(?:  (?:keelson store )?(?<command>[\w-]+).*\n)+", RegexOptions.Multiline)]
    private static partial Regex Commands();
}
