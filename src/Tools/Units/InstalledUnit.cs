using System.Text;
using System.Text.RegularExpressions;
using Keelson.Hosting.Flags;

namespace Keelson.Tools.Units;

/// <summary>What the unit of a master or node runs, whichever version has written it.</summary>
/// <param name="Program">The first word of its command.</param>
/// <param name="Role">"up" or "join".</param>
/// <param name="Flags">What follows the role.</param>
internal sealed partial record InstalledUnit(string Program, string Role, FlagSet Flags)
{
    private const string Setting = "ExecStart=";

    /// <summary>Null if there is no unit, or it runs something else.</summary>
    public static InstalledUnit? Find(UnitFolder folder)
    {
        string path = folder.PathOf("up");
        string[] files = File.Exists(path) ? [path, .. DropInsOf(path)] : [];
        return files.SelectMany(File.ReadLines).LastOrDefault(IsCommand) is { } line ? Parse(line) : null;
    }

    /// <summary>A file of <c>systemctl edit</c> that replaces the unit's command; null if none does.</summary>
    public static string? FindOverride(UnitFolder folder) =>
        DropInsOf(folder.PathOf("up")).LastOrDefault(static file => File.ReadLines(file).Any(IsCommand));

    /// <summary>Undoes <see cref="UnitFile.ArgumentOf"/>.</summary>
    internal static InstalledUnit? Parse(string line)
    {
        string[] words = [.. Word().Matches(line.Trim()[Setting.Length..]).Select(static word => Unquote(word.Value))];
        // With `dotnet keelson.dll`, the role is the third word.
        int role = Array.FindIndex(words, static word => word is "up" or "join");
        return role is 1 or 2 ? new InstalledUnit(words[0], words[role], FlagSet.Parse(words[(role + 1)..])) : null;
    }

    private static bool IsCommand(string line) => line.TrimStart().StartsWith(Setting, StringComparison.Ordinal);

    private static IEnumerable<string> DropInsOf(string unit) => Directory.Exists($"{unit}.d")
        ? Directory.GetFiles($"{unit}.d", "*.conf").Order(StringComparer.Ordinal)
        : [];

    private static string Unquote(string word)
    {
        if (word is ['"', .. var inside, '"'])
        {
            word = Escape().Replace(inside, "$1");
        }

        return new StringBuilder(word).Replace("%%", "%").Replace("$$", "$").ToString();
    }

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|\S+
        """)]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
