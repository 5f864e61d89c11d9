using Keelson.ApiServer.Authentication.Tokens;
using Keelson.Hosting.Flags;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>Finds masters that lack the key of a token that a running pod has. New tokens may work there.</summary>
internal static class TokenDiagnosis
{
    public const string Topic = "pods' access";

    public static IEnumerable<Finding> Of(CheckFacts checks, MachineFacts facts) =>
        OfLackingKeys(checks, facts).Concat(OfUnreadKeys(checks));

    /// <summary>A master that fails the check of access has a line already.</summary>
    private static IEnumerable<Finding> OfUnreadKeys(CheckFacts checks)
    {
        string[] unread =
        [
            .. from master in checks.Masters
               where master.TokenKeys is null
                   && master.Results.Any(static each => each is (CheckKinds.Access, CheckOutcome.Passed, _, _))
               select master.Name,
        ];
        if (unread.Length > 0
            && checks.Nodes.Any(static node => node.Results.Any(static each => each.Kind == CheckKinds.TokenKey)))
        {
            yield return Finding.Unchecked(
                Topic,
                $"not checked whether {Finding.List(unread)} accepts the tokens of running pods: "
                    + $"/{TokenDocuments.KeysPath} could not be read there").About(unread);
        }
    }

    private static IEnumerable<Finding> OfLackingKeys(CheckFacts checks, MachineFacts facts) =>
        from node in checks.Nodes
        from held in node.Results
        where held.Kind == CheckKinds.TokenKey
        group (Node: node.Name, Pod: held.Detail) by held.Target into same
        let masters = checks.Masters.Where(static master => master.TokenKeys is not null)
            .ToLookup(master => master.TokenKeys!.Contains(same.Key), static master => master.Name)
        where masters.Contains(false)
        select Describe(
            same.First().Pod, [.. same.Select(static each => each.Node)], masters[false], masters[true], facts);

    private static Finding Describe(
        string pod, string[] nodes, IEnumerable<string> lacking, IEnumerable<string> knowing, MachineFacts facts)
    {
        string file = SharedFlags.KeyPathIn(facts.Directory);
        string text = $"the API on {Finding.List(lacking)} refuses running pods on {Finding.List(nodes)}, such as "
            + $"{pod}, because it lacks the key that has signed their tokens";
        return knowing.FirstOrDefault() is { } source
            ? Finding.Error(
                Topic,
                text,
                $"if {file} was changed on those masters, copy it from {source} to them, and restart Keelson there")
                .About(lacking)
            : Finding.Error(
                Topic,
                text,
                $"if {file} was replaced by mistake, put the former one back on all masters and restart them. "
                    + "Otherwise run `systemctl restart keelson` on those nodes, which then fetch new tokens")
                .About(nodes);
    }
}
