namespace Keelson.Network.Firewalls;

/// <summary>
/// The changes to one chain of the machine's firewall. Our rules go right before the first one that denies everything,
/// so the administrator's more specific rules still come first.
/// </summary>
/// <param name="Position">The index at which rules are inserted.</param>
/// <param name="Stale">Our rules that are not wanted, or that no packet reaches.</param>
internal sealed record FirewallPlan(
    FirewallChain Chain, int Position, IReadOnlyList<FirewallOpening> Missing, IReadOnlyList<FirewallRule> Stale)
{
    /// <param name="table">All chains of a table.</param>
    /// <param name="openings">Empty to remove our rules.</param>
    public static IEnumerable<FirewallPlan> Of(
        IReadOnlyList<FirewallChain> table, IReadOnlyList<FirewallOpening> openings)
    {
        HashSet<string> denying = FindDenying(table);
        return from chain in table
               where chain.Hook.Length > 0
               let reached = chain.Rules.TakeWhile(rule => !denying.Contains(rule.Target)).ToList()
               let denies = chain.DropsByPolicy || reached.Count < chain.Rules.Count
               let wanted = openings.Where(opening => denies && opening.Hook == chain.Hook).Distinct().ToList()
               select new FirewallPlan(
                   chain,
                   reached.Count,
                   wanted.FindAll(opening => !reached.Exists(rule => rule.Comment == opening.Comment)),
                   [
                       .. chain.Rules.Where((rule, index) => rule.Comment.Length > 0
                           && (index >= reached.Count || !wanted.Exists(opening => opening.Comment == rule.Comment))),
                   ]);
    }

    /// <summary>
    /// ufw and firewalld reject at the end of a chain that is several jumps away. A chain that first returns some
    /// packets is a filter of its own, such as ufw-not-local, and is not bypassed.
    /// </summary>
    private static HashSet<string> FindDenying(IReadOnlyList<FirewallChain> table)
    {
        HashSet<string> denying = [FirewallRule.Deny];
        for (int known = 0; known < denying.Count;)
        {
            known = denying.Count;
            denying.UnionWith([
                .. from chain in table
                   where chain.Rules.TakeWhile(static rule => !rule.Returns).Any(rule => denying.Contains(rule.Target))
                   select chain.Name]);
        }

        return denying;
    }
}
