using System.Text.RegularExpressions;

namespace Keelson.Base.Input;

/// <summary>
/// Reads a size in a setting of ours: bytes, or with a unit as Kubernetes writes it (512Mi, 2G) or as we print it
/// (256 MiB, 2.1 GB). Units with an i are powers of 1024, and the others of 1000.
/// </summary>
internal static partial class SizeText
{
    public const string Expected = "a size such as 512MiB, 2GB or 1048576";

    /// <summary>Null if the text is no size. The caller checks the range: a bare number may be negative.</summary>
    public static long? Parse(string text)
    {
        text = text.Trim();
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long bare))
        {
            return bare;
        }

        // An m is a thousandth to Kubernetes, and a mebibyte to Docker.
        if (text.EndsWith('m') || WithUnit().Match(text.ToUpperInvariant()) is not { Success: true } size)
        {
            return null;
        }

        int power = "BKMGTPE".IndexOf(size.Groups["prefix"].Value, StringComparison.Ordinal);
        decimal bytes = decimal.Parse(size.Groups["number"].ValueSpan, CultureInfo.InvariantCulture);
        for (; power > 0 && bytes <= long.MaxValue; power--)
        {
            bytes *= size.Groups["binary"].Success ? 1024 : 1000;
        }

        return bytes <= long.MaxValue ? (long)Math.Ceiling(bytes) : null;
    }

    [GeneratedRegex(@"^(?<number>[0-9]{1,19}(\.[0-9]{1,9})?)\s*((?<prefix>[KMGTPE])(?<binary>I)?B?|B|BYTES)$")]
    private static partial Regex WithUnit();
}
