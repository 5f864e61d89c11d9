using System.Text.RegularExpressions;

namespace Keelson.Network.Firewalls;

/// <summary>Reads iptables' table filter, and words the commands that open it.</summary>
internal static partial class IptablesFirewall
{
    [GeneratedRegex(@"^\S+ (?:(?:-[pm] (?:tcp|udp)|-m \w+ --(?:ct)?state \S*NEW\S*"
        + @"|-m comment --comment (?:""[^""]*""|\S+)) )*-[jg] (\S+)")]
    private static partial Regex CatchAll { get; }

    /// <summary>The second form is that of earlier versions, which wrote no comments.</summary>
    [GeneratedRegex($"""
        (?:--comment ({FirewallOpening.CommentPrefix}\S+)|^FORWARD (-[io]) {PodAddresses.LinkPrefix}\+) -j ACCEPT$
        """)]
    private static partial Regex Own { get; }

    /// <param name="listing">The output of <c>iptables -S</c>.</param>
    /// <param name="openings">Empty to remove our rules.</param>
    /// <returns>The arguments of each call.</returns>
    public static IEnumerable<string> CommandsFor(string listing, IReadOnlyList<FirewallOpening> openings) =>
        FirewallPlan.Of(Read(listing.Split('\n')), openings).SelectMany(CommandsFor);

    /// <summary>A deletion takes the first equal rule, so one that moves is deleted before it is inserted.</summary>
    private static IEnumerable<string> CommandsFor(FirewallPlan plan)
    {
        ILookup<bool, string> deletions = plan.Stale.ToLookup(
            rule => plan.Missing.Any(opening => opening.Comment == rule.Comment), static rule => $"-D {rule.Id}");
        return deletions[true]
            .Concat(plan.Missing.Select(opening => $"-I {plan.Chain.Name} {plan.Position + 1} "
                + $"{opening.Iptables} -m comment --comment {opening.Comment} -j ACCEPT"))
            .Concat(deletions[false]);
    }

    private static FirewallChain[] Read(string[] lines) =>
    [
        .. from line in lines
           where line is ['-', 'P' or 'A', ' ', ..]
           group line by line.Split(' ')[1] into chain
           select new FirewallChain(
               chain.Key,
               chain.Key switch { "INPUT" => "input", "FORWARD" => "forward", _ => "" },
               chain.Contains($"-P {chain.Key} DROP"),
               [.. chain.Where(static line => line[1] == 'A').Select(static line => ReadRule(line[3..]))]),
    ];

    private static FirewallRule ReadRule(string text)
    {
        GroupCollection own = Own.Match(text).Groups;
        string target = CatchAll.Match(text).Groups[1].Value;
        return new FirewallRule(text, $"{own[1]}{own[2]}", target is "DROP" or "REJECT" ? FirewallRule.Deny : target)
        {
            Returns = text.EndsWith(" -j RETURN", StringComparison.Ordinal),
        };
    }
}
