using System.Text.RegularExpressions;

namespace Keelson.Package.Tests.Releases;

/// <summary>The program's commands and their flags, a line each, as its help has them.</summary>
internal static partial class HelpPages
{
    public static async Task<List<string>> ReadAsync(Build build, params string[] command)
    {
        string help = await Shell.RunAsync(Path.GetTempPath(), "dotnet", [build.Program, .. command, "--help"]);
        string name = string.Join(' ', ["keelson", .. command]);
        List<string> lines = [name];
        lines.AddRange(Flags().Matches(help)
            .Where(static line => !line.Groups["refused"].Success)
            .SelectMany(static line => line.Groups["flag"].Captures)
            .Select(flag => $"{name} {flag.Value}"));
        foreach (Match below in Commands().Matches(help))
        {
            foreach (Capture word in below.Groups["command"].Captures)
            {
                lines.AddRange(await ReadAsync(build, [.. command, word.Value]));
            }
        }

        return lines;
    }

    /// <summary>The store lists those of etcd's flags that it refuses, too; they promise nothing.</summary>
    [GeneratedRegex(@"^  (?:(?<flag>--?[\w?-]+)(?:, )?)+(?<refused>.*' !$)?", RegexOptions.Multiline)]
    private static partial Regex Flags();

    [GeneratedRegex(
        @"^(?:.*[Cc]ommands:|Tools, .*)\n(?:  (?:keelson store )?(?<command>[\w-]+).*\n)+", RegexOptions.Multiline)]
    private static partial Regex Commands();
}
