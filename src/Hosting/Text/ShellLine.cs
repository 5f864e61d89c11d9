namespace Keelson.Hosting.Text;

/// <summary>Command lines that people copy into a shell.</summary>
internal static class ShellLine
{
    public static string Of(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>Whether the word needs no quoting for a shell or systemd.</summary>
    public static bool IsPlain(string word) =>
        word.Length > 0
        && word.All(static character => char.IsAsciiLetterOrDigit(character) || "-_=/.,:+".Contains(character));

    private static string Quote(string word) =>
        IsPlain(word) ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
