namespace Keelson.Rpc.Metrics;

/// <summary>
/// Sorts the labels of a series by name. A meter returns an existing instrument when name and labels match, and it
/// treats unsorted labels as equal even if the last one differs (.NET 8 to 10, DiagnosticsHelper.CompareTags). Errors
/// would then be counted as successes.
/// </summary>
public static class Labels
{
    public static KeyValuePair<string, object?>[] Of(params KeyValuePair<string, object?>[] labels) =>
        [.. labels.OrderBy(static label => label.Key, StringComparer.Ordinal)];
}
