using System.Text.RegularExpressions;
using Keelson.Network.Rules;
using Keelson.Network.WireGuard;

namespace Keelson.Network.Firewalls;

/// <summary>Finds the rules of other programs that may be in the way of pods, for a person to look at.</summary>
internal static partial class NftDrops
{
    [GeneratedRegex(@"^table \S+ (\S+)$", RegexOptions.Multiline)]
    private static partial Regex Tables { get; }

    /// <summary>A chain's policy is left out, because <see cref="FirewallOpening"/>s come before it.</summary>
    [GeneratedRegex(
        @"^\t\t(?!type )((?:(?:[^""\n]|""[^""\n]*"")* )?(?:drop|reject|notrack|dnat)(?: .*)?)$",
        RegexOptions.Multiline)]
    private static partial Regex Rules { get; }

    /// <param name="tables">The output of <c>nft list tables</c>.</param>
    /// <returns>Its lines, such as "table inet filter".</returns>
    public static IEnumerable<string> ListOthersTables(string tables) =>
        from table in Tables.Matches(tables)
        where table.Groups[1].Value is not (NftScript.Table or MeshGuard.Table)
        select table.Value;

    /// <summary>A rule that redirects connections, or turns their tracking off, can break a Service too.</summary>
    /// <param name="table">The output of <c>nft list table</c>.</param>
    public static IEnumerable<string> ListRules(string table) =>
        Rules.Matches(table).Select(static rule => rule.Groups[1].Value);
}
