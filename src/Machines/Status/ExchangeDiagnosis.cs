using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>Says between which nodes the traffic of pods passes, and finds the node that is to blame.</summary>
internal static class ExchangeDiagnosis
{
    public const string Topic = "pod network";

    /// <param name="isOnNode">A node cannot ask others for an echo.</param>
    public static IEnumerable<Finding> Of(IReadOnlyList<CheckedMachine> nodes, bool isOnNode)
    {
        Exchange[] all = List(nodes);
        if (all.Length > 0 && Array.TrueForAll(all, static each => each.HasPassed))
        {
            int pairs = all.DistinctBy(static each => each.Pair).Count();
            yield return Finding.Ok(Topic, $"full-size packets pass between {Finding.Count(pairs, "pair")} of nodes");
        }

        IEnumerable<Finding> failures = OfFailures(
            all,
            CheckKinds.Connection,
            "pods cannot connect",
            "open UDP 8472 between the machines, or 8473 for WireGuard. A firewall on them must forward the packets of "
                + "pods, and the sysctl net.ipv4.ip_forward must be 1");
        IEnumerable<Finding> narrow = OfFailures(
            all,
            CheckKinds.LargePackets,
            "pods connect, but full-size packets are lost",
            "the path's MTU is smaller than the pods'. Lower theirs, as with `keelson config set pod-mtu=1280`");
        foreach (Finding finding in failures.Concat(narrow).Concat(OfSkipped(nodes)))
        {
            yield return finding;
        }

        if (isOnNode && nodes.Any(static node => node.Echoes.Count > 0))
        {
            yield return Finding.Unchecked(Topic, "only `keelson status` on a master tries the way to other nodes");
        }
    }

    /// <summary>The pairs of nodes whose pods have talked, as <see cref="Finding.Pair"/> names them.</summary>
    public static IEnumerable<string> ListWorkingPairs(CheckFacts? checks) =>
        from exchange in List(checks?.Nodes ?? []) where exchange.HasPassed select exchange.Pair;

    private static Exchange[] List(IReadOnlyList<CheckedMachine> nodes)
    {
        ILookup<string, string> owners =
            nodes.SelectMany(static node => node.Echoes, static (node, echo) => (Echo: echo, node.Name))
                .ToLookup(static each => each.Echo, static each => each.Name);
        return
        [
            .. from node in nodes
               from result in node.Results
               where result.Kind is CheckKinds.Connection or CheckKinds.LargePackets
               from peer in owners[result.Target]
               select new Exchange(node.Name, peer, result),
        ];
    }

    /// <summary>A node none of whose exchanges has passed is named alone, and not in each of its pairs.</summary>
    private static IEnumerable<Finding> OfFailures(Exchange[] all, string kind, string text, string advice)
    {
        Exchange[] failed = Array.FindAll(all, each => !each.HasPassed && each.Result.Kind == kind);
        HashSet<string> working = [.. all.Where(static each => each.HasPassed).SelectMany(static each => each.Ends)];
        string[] cut = [.. failed.SelectMany(static each => each.Ends).Except(working).Order(StringComparer.Ordinal)];
        if (cut.Length > 0)
        {
            string error = failed.First(each => !working.IsSupersetOf(each.Ends)).Result.Detail;
            string where = working.Count > 0 ? $"{Finding.List(cut)} and other nodes" : $"any of {Finding.List(cut)}";
            yield return Finding.Error(Topic, $"{text} between {where}: {error}", advice).About(cut);
        }

        if (Array.FindAll(failed, each => working.IsSupersetOf(each.Ends)) is [var first, ..] rest)
        {
            string ways = Finding.List(rest.Select(static each => $"from {each.From} to {each.To}").Distinct());
            yield return Finding.Error(Topic, $"{text} {ways}: {first.Result.Detail}", advice)
                .About(rest.SelectMany(static each => each.Ends));
        }
    }

    private static IEnumerable<Finding> OfSkipped(IReadOnlyList<CheckedMachine> nodes) =>
        from node in nodes
        from result in node.Results
        where result is { Kind: CheckKinds.Connection, Outcome: CheckOutcome.Skipped }
        group node.Name by result.Detail into same
        select Finding.Unchecked(
            Topic, $"not checked on {Finding.List(same)}, where the checks used the machine's network: {same.Key}")
            .About(same);

    private sealed record Exchange(string From, string To, CheckResult Result)
    {
        public bool HasPassed => Result.Outcome == CheckOutcome.Passed;

        public string Pair => Finding.Pair(From, To);

        public string[] Ends => [From, To];
    }
}
