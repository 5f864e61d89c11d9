namespace Keelson.Base.Input;

/// <summary>
/// Checks a path in a setting. Nothing is expanded, because a service has another home and other variables than the
/// shell that tried the setting, and would begin an empty store there.
/// </summary>
internal static class PathText
{
    /// <summary>
    /// An error for a path that begins with ~, $NAME, %NAME% or |DataDirectory|; null for other paths. A directory that
    /// has been made under such a name goes on being used.
    /// </summary>
    /// <param name="setting">The flag or key, for the error.</param>
    /// <param name="path">The value.</param>
    /// <param name="from">The directory at which a relative path begins.</param>
    public static string? FindUnexpanded(string setting, string path, string from = ".")
    {
        string first = path.Split(['/', Path.DirectorySeparatorChar])[0];
        bool isPlaceholder = first is ['~' or '$', ..] || (first is ['%' or '|', ..] && first.IndexOf(first[0], 1) > 1);
        return isPlaceholder && !Path.Exists(Path.Combine(from, first))
            ? $"{setting} takes a path, and {first.Split('\\')[0]} is not expanded here: write it in full"
            : null;
    }
}
