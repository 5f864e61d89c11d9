using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Machines.Status;

/// <summary>Says between which nodes the traffic of pods passes, and finds the node that is to blame.</summary>
internal static class ExchangeDiagnosis
{
    public const string Topic = "pod network";

    public static IEnumerable<Finding> Of(IReadOnlyList<CheckedMachine> nodes, MachineFacts facts)
    {
        Exchange[] streams = List(nodes, CheckKinds.Connection, CheckKinds.LargePackets);
        Exchange[] datagrams = List(nodes, CheckKinds.Datagrams, CheckKinds.Loss);
        if (streams.Length > 0 && streams.Concat(datagrams).All(static each => each.HasPassed))
        {
            int pairs = streams.DistinctBy(static each => each.Pair).Count();
            yield return Finding.Ok(Topic, $"full-size packets pass between {Finding.Count(pairs, "pair")} of nodes");
        }

        // Each path gets one finding. Lost packets also stop TCP, and what stops all connections also stops UDP.
        HashSet<string> lossy = [.. from each in datagrams where each.Result.Kind == CheckKinds.Loss select each.Pair];
        HashSet<string> cut =
            [.. from each in streams where each.Result.Kind == CheckKinds.Connection select each.Pair];
        Exchange[] tcp = Array.FindAll(streams, each => each.HasPassed || !lossy.Contains(each.Pair));
        Exchange[] udp = Array.FindAll(
            datagrams, each => each.HasPassed || lossy.Contains(each.Pair) || !cut.Contains(each.Pair));
        Finding[] others =
        [
            .. OfFailures(tcp, CheckKinds.Connection, "pods cannot connect", AdviseOnWay(facts)),
            .. OfFailures(
                tcp,
                CheckKinds.LargePackets,
                "pods connect, but full-size packets are lost",
                "unless the line is very slow, its MTU is smaller than the pods'. Lower theirs, as with "
                    + "`keelson config set pod-mtu=1280`"),
            .. OfFailures(
                udp,
                CheckKinds.Datagrams,
                "the TCP of pods passes, but not their UDP,",
                "the firewalls on and between the machines must let pods use every protocol"),
            .. OfFailures(
                udp,
                CheckKinds.Loss,
                "many packets of pods are lost",
                "look for a bad cable, a weak radio link or an overloaded line; `ip -s link` there counts errors"),
            .. OfSkipped(nodes),
        ];
        foreach (Finding finding in others)
        {
            yield return finding;
        }

        // A node cannot ask others for an echo.
        if (facts.IsNode && nodes.Any(static node => node.Echoes.Count > 0))
        {
            yield return Finding.Unchecked(Topic, "only `keelson status` on a master tries the way to other nodes");
        }
    }

    /// <summary>The pairs of nodes whose pods have talked, as <see cref="Finding.Pair"/> names them.</summary>
    public static IEnumerable<string> ListWorkingPairs(CheckFacts? checks) =>
        from exchange in List(checks?.Nodes ?? [], CheckKinds.LargePackets)
        where exchange.HasPassed
        select exchange.Pair;

    private static string AdviseOnWay(MachineFacts facts)
    {
        const string Forward = "a firewall on the machines must forward the packets of pods";
        if (facts.Nodes.Any(static node => node.HasWireGuard))
        {
            return $"open UDP {PeerReport.Port} between the machines for WireGuard; {Forward}";
        }

        return facts.Machines.Any(static machine => machine.Report?.Vxlan is not null)
            ? $"open the port of VXLAN between the machines, by default UDP 8472; {Forward}"
            : $"{Forward}, and the network between them must carry packets with the pods' addresses. If no line "
                + "above names another cause, and your cloud checks source addresses, set pod-network=vxlan";
    }

    private static Exchange[] List(IReadOnlyList<CheckedMachine> nodes, params string[] kinds)
    {
        ILookup<string, string> owners =
            nodes.SelectMany(static node => node.Echoes, static (node, echo) => (Echo: echo, node.Name))
                .ToLookup(static each => each.Echo, static each => each.Name);
        return
        [
            .. from node in nodes
               from result in node.Results
               where kinds.Contains(result.Kind)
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
