namespace Keelson.Kinds.Comparing;

/// <summary>Patch and server-side apply markers of a field, in the syntax of descriptions.</summary>
internal static class MergeMarkerText
{
    /// <param name="patchKey">
    /// Null if a strategic merge patch replaces the field; empty if elements have no merge key.
    /// </param>
    /// <param name="retainsKeys">A strategic merge patch removes fields that it does not list.</param>
    /// <param name="listKeys">Keys of list elements; usually empty.</param>
    /// <param name="kind">"set", "atomic" or empty.</param>
    public static string Join(string? patchKey, bool retainsKeys, IReadOnlyList<string> listKeys, string kind)
    {
        string?[] words =
        [
            patchKey switch { null => null, "" => "merge", _ => $"merge({patchKey})" },
            retainsKeys ? "retain" : null,
            listKeys.Count > 0 ? $"keys({string.Join(',', listKeys)})" : null,
            kind.Length > 0 ? kind : null,
        ];
        return string.Join(' ', words.OfType<string>());
    }
}
