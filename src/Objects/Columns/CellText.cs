using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Objects.Columns;

/// <summary>Formats cells with missing or long values.</summary>
internal static class CellText
{
    public const string None = "<none>";
    public const string Unknown = "<unknown>";
    public const string Unset = "<unset>";

    public static string Or(string? text, string otherwise) => string.IsNullOrEmpty(text) ? otherwise : text;

    public static string OrNone(string? text) => Or(text, None);

    public static string OrUnset(int? number) => number?.ToString(CultureInfo.InvariantCulture) ?? Unset;

    /// <summary>"Deployment/web".</summary>
    public static string Path(string owner, string name) => $"{owner}/{name}";

    /// <summary>"2/3": actual and desired number.</summary>
    public static string Share(int count, int? wanted) =>
        string.Create(CultureInfo.InvariantCulture, $"{count}/{wanted ?? 0}");

    public static string Time(DateTimeOffset? time) => Rfc3339.InSeconds(time ?? default);

    public static string Join(IEnumerable<string>? items) => string.Join(',', items ?? []);

    /// <summary>Distinct and sorted.</summary>
    public static string Addresses(IEnumerable<string>? all) =>
        Join(all?.Where(static address => address.Length > 0).Distinct().Order(StringComparer.Ordinal));

    /// <summary>The first items and the number of the others.</summary>
    public static string JoinSome(IReadOnlyCollection<string> items, int countMax, string separator = ",")
    {
        string first = string.Join(separator, items.Take(countMax));
        return items.Count > countMax ? $"{first} + {items.Count - countMax} more..." : first;
    }

    /// <summary>Labels in the syntax of selectors. As upstream, each is sorted with its value.</summary>
    public static string Labels(Dictionary<string, string>? labels) => OrNone(string.Join(
        ',',
        (labels ?? []).Select(static label => $"{label.Key}={label.Value}")
            .Order(Comparer<string>.Create(ByteOrder.Compare))));
}
