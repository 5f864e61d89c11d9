using System.Buffers.Text;
using System.Text.RegularExpressions;

namespace Keelson.Objects.Credentials;

/// <summary>
/// A block as Go finds it (encoding/pem). Unlike .NET, Go knows headers and needs the markers on their own lines.
/// </summary>
/// <param name="Type">"CERTIFICATE", for example.</param>
/// <param name="HasHeaders">Lines with a colon stand before the data.</param>
/// <param name="Data">Valid base64, with white space.</param>
internal sealed partial record PemBlock(string Type, bool HasHeaders, string Data)
{
    /// <summary>The form that .NET reads.</summary>
    public string WithoutHeaders => $"-----BEGIN {Type}-----\n{Data}-----END {Type}-----";

    public static IEnumerable<PemBlock> FindAll(string text) => Pattern().Matches(text)
        .Where(static match => Base64.IsValid(match.Groups["data"].ValueSpan))
        .Select(static match =>
            new PemBlock(match.Groups["type"].Value, match.Groups["header"].Success, match.Groups["data"].Value));

    /// <summary>No header begins a block, so that the search takes linear time.</summary>
    [GeneratedRegex(
        @"^-----BEGIN (?<type>[^-\n]*)-----[ \t\r]*\n(?>(?<header>(?!-----BEGIN )[^:\n]*:.*\n)*)"
            + @"(?<data>(?>[^-]*))^-----END \k<type>-----[ \t\r]*$",
        RegexOptions.Multiline)]
    private static partial Regex Pattern();
}
