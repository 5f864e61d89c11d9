using System.Text.RegularExpressions;
using Keelson.Network.Rules;

namespace Keelson.Network.Firewalls;

/// <summary>Another program's nftables table that filters, such as firewalld's or that of nftables.conf.</summary>
/// <param name="Family">"ip", "ip6" or "inet".</param>
/// <param name="IsOfIptables">Then only iptables may write it: it fails on rules that it cannot translate.</param>
internal sealed partial record NftFirewall(string Family, string Name, bool IsOfIptables)
{
    [GeneratedRegex(@"^table (ip|ip6|inet) (\S+) \{.*\n((?:\t.*\n|\n)*)", RegexOptions.Multiline)]
    private static partial Regex Tables { get; }

    [GeneratedRegex(@"^\tchain (\S+) \{.*\n((?:\t\t.*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Chains { get; }

    [GeneratedRegex(@"\ttype filter hook (input|forward) .*policy (\w+);")]
    private static partial Regex Hook { get; }

    [GeneratedRegex(@"^\t\t(.*?)(?: comment ""(.*)"")? # handle (\d+)$", RegexOptions.Multiline)]
    private static partial Regex Rules { get; }

    [GeneratedRegex(@"^(?:(?:counter|log|(?:packets|bytes|level|flags|group) \S+|(?:prefix|name) ""[^""]*"""
        + @"|ct state \S*new\S*|(?:meta l4proto|ip protocol) (?:tcp|udp)) )*(?:(drop|reject.*)|(?:jump|goto) (\S+))$")]
    private static partial Regex CatchAll { get; }

    /// <param name="chains">The output of <c>nft list chains</c>.</param>
    public static IEnumerable<NftFirewall> FindAll(string chains) =>
        from table in Tables.Matches(chains)
        let family = table.Groups[1].Value
        let name = table.Groups[2].Value
        let hooked = Read(table.Value).Where(static chain => chain.Hook.Length > 0).ToList()
        let isOfIptables = family != "inet" && name is "filter" or "mangle" or "security"
            && hooked.Exists(static chain => chain.Name is "INPUT" or "FORWARD")
        where hooked.Count > 0 && name != NftScript.Table && (!isOfIptables || name == "filter")
        select new NftFirewall(family, name, isOfIptables);

    public bool Filters(IPFamily family) => Family == "inet" || Family == family.Keyword;

    /// <param name="listing">The output of <c>nft --handle list table</c>.</param>
    /// <param name="openings">Empty to remove our rules.</param>
    public IEnumerable<string> CommandsFor(string listing, IReadOnlyList<FirewallOpening> openings) =>
        FirewallPlan.Of(Read(listing), openings).SelectMany(CommandsFor);

    private static FirewallChain[] Read(string table) =>
    [
        .. from chain in Chains.Matches(table)
           let hook = Hook.Match(chain.Value).Groups
           select new FirewallChain(
               chain.Groups[1].Value,
               hook[1].Value,
               hook[2].Value == "drop",
               [.. Rules.Matches(chain.Value).Select(ReadRule)]),
    ];

    private static FirewallRule ReadRule(Match rule)
    {
        string comment = rule.Groups[2].Value;
        GroupCollection verdict = CatchAll.Match(rule.Groups[1].Value).Groups;
        return new FirewallRule(
            rule.Groups[3].Value,
            comment.StartsWith(FirewallOpening.CommentPrefix, StringComparison.Ordinal) ? comment : "",
            verdict[1].Success ? FirewallRule.Deny : verdict[2].Value)
        {
            Returns = rule.Groups[1].Value.Split(' ')[^1] == "return",
        };
    }

    private IEnumerable<string> CommandsFor(FirewallPlan plan)
    {
        string rule = $"rule {Family} {Name} {plan.Chain.Name}";
        string insert = plan.Chain.Rules.ElementAtOrDefault(plan.Position) is { } next
            ? $"insert {rule} position {next.Id}"
            : $"add {rule}";
        return plan.Missing.Select(opening => $"{insert} {opening.Nft} accept comment \"{opening.Comment}\"")
            .Concat(plan.Stale.Select(stale => $"delete {rule} handle {stale.Id}"));
    }
}
