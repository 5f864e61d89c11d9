using System.Text.RegularExpressions;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>
/// Orders versions by preference: stable before beta before alpha, then by number; other names come last (apimachinery,
/// version/helpers.go: CompareKubeAwareVersionStrings).
/// </summary>
internal static partial class VersionOrder
{
    /// <summary>A higher rank is preferred.</summary>
    public static (int Maturity, int Major, int Minor) Rank(string version)
    {
        Match match = Pattern().Match(version);
        if (!match.Success)
        {
            return (0, 0, 0);
        }

        int maturity = match.Groups["stage"].Value switch
        {
            "" => 3,
            "beta" => 2,
            _ => 1,
        };
        return (maturity, Number(match.Groups["major"]), Number(match.Groups["minor"]));
    }

    private static int Number(Group digits) =>
        int.TryParse(digits.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;

    [GeneratedRegex("^v(?<major>[0-9]+)((?<stage>alpha|beta)(?<minor>[0-9]+))?$", RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
