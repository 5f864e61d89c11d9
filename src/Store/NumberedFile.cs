namespace Keelson.Store;

/// <summary>
/// The store deletes the numbered files that it no longer needs, so it must not take other files in its directory for
/// them, such as <c>history-notes.txt</c> or the copy <c>tree-0000000000000001.bak</c>.
/// </summary>
internal static class NumberedFile
{
    private const int Digits = 16;

    /// <summary>Whether a name is the prefix and 16 hexadecimal digits in lower case.</summary>
    public static bool Matches(string name, string prefix) =>
        name.Length == prefix.Length + Digits
        && name.StartsWith(prefix, StringComparison.Ordinal)
        && name.AsSpan(prefix.Length).TrimStart("0123456789abcdef").IsEmpty;

    /// <summary>The highest number among the names with this prefix; 0 without one.</summary>
    public static ulong FindLast(IEnumerable<string> names, string prefix) => names
        .Where(name => Matches(name, prefix))
        .Select(name => ulong.Parse(name[prefix.Length..], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        .DefaultIfEmpty()
        .Max();
}
