using System.Text.RegularExpressions;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// A file of variables, which a shell would read the same way: lines NAME='value', whose values may span lines, and
/// comments (kubernetes.io, Define Environment Variable Values Using An Init Container).
/// </summary>
internal static partial class EnvFile
{
    public const int BytesMax = 1 << 20;

    /// <returns>Null if the file does not set the variable.</returns>
    /// <exception cref="ConfigException">A line before it is invalid. The message has nothing of the file.</exception>
    public static string? Find(string text, string name)
    {
        for (int at = 0; at < text.Length;)
        {
            Match entry = Entry().Match(text, at);
            if (!entry.Success)
            {
                throw new ConfigException(
                    $"invalid environment variable format at line {text.AsSpan(0, at).Count('\n') + 1}: expected "
                    + "NAME='value'");
            }

            if (entry.Groups["name"].Value == name)
            {
                return entry.Groups["value"].Value;
            }

            at += entry.Length;
        }

        return null;
    }

    [GeneratedRegex(
        @"\G(?>[ \t]*)(?:(?<name>[^\s=#]+)=(?:'(?<value>[^']*)')?(?>[ \t]*))?(?:(?<![^\s])#.*)?\r?(?:\n|\z)")]
    private static partial Regex Entry();
}
