using System.Text.Json.Nodes;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Machines.Status;

/// <summary>Says which pairs of nodes cannot talk through WireGuard, and which need a relay.</summary>
internal static class WireGuardDiagnosis
{
    private const string Topic = "wireguard";

    private static readonly string Advice = $"open or forward UDP {PeerReport.Port} to one of the two, or to any node "
        + "that both can reach. If that node is behind NAT, give it --public-address";

    /// <summary>A master judges all nodes. A node knows only its own pairs, and not which peers are down.</summary>
    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        NodeFacts[] running = [.. facts.Nodes.Where(static node => node is { Error: null, IsSimulated: false })];
        if (!facts.Nodes.Any(static node => node.HasWireGuard))
        {
            yield break;
        }

        NodeFacts[] plain = Array.FindAll(running, static node => !node.HasWireGuard);
        if (plain.Length > 0)
        {
            yield return Finding.Error(
                Topic,
                $"it is not used by {NamesOf(plain)}, whose pods cannot talk to those of "
                    + NamesOf(facts.Nodes.Where(static node => node.HasWireGuard)),
                "give all machines the same --pod-network, as with `keelson config set pod-network=wireguard`")
                .About(plain.Select(static node => node.Name));
        }

        (string Name, PeerReport Peers)[] reports = [.. ReportsOf(facts)];
        HashSet<string> ready = [.. running.Select(static node => node.Name)];
        // A machine that is off counts as ready for most of a minute, and no firewall is to blame for it.
        ready.ExceptWith(from machine in facts.Machines where machine.Report is null select machine.Name);
        string[][] silent =
        [
            .. from report in reports
               from peer in report.Peers.Silent
               where facts.IsNode || ready.Contains(peer)
               select (string[])[report.Name, peer],
        ];
        if (silent.Length > 0)
        {
            string pairs = Finding.List(silent.Select(static ends => Finding.Pair(ends[0], ends[1])).Distinct());
            yield return new Finding(
                facts.IsNode ? FindingSeverity.Warning : FindingSeverity.Fault,
                Topic,
                $"these nodes cannot talk: {pairs}",
                $"{(facts.IsNode ? "if both run: " : "")}{Advice}").About(silent.SelectMany(static ends => ends));
        }

        string[] relayed =
        [
            .. (from report in reports
                from way in report.Peers.Relayed
                select (Pair: Finding.Pair(report.Name, way.Key), Relay: way.Value))
            .DistinctBy(static each => each.Pair).Select(static each => $"{each.Pair} through {each.Relay}"),
        ];
        if (relayed.Length > 0)
        {
            yield return Finding.Ok(Topic, $"relayed: {Finding.List(relayed)}");
        }
        else if (plain.Length == 0 && reports.Length > 0 && reports.All(static each => each.Peers.SilentCount == 0))
        {
            yield return Finding.Ok(Topic, "no pair of nodes needs a relay");
        }
    }

    /// <summary>Null once each node that reports on WireGuard has heard as many peers as report on it.</summary>
    public static Finding? FindUnheard(MachineFacts facts)
    {
        (string Name, PeerReport Peers)[] reports = [.. ReportsOf(facts)];
        string[] names =
        [
            .. from report in reports
               where report.Peers.DirectCount + report.Peers.RelayedCount < reports.Length - 1
               select report.Name,
        ];
        return names is []
            ? null
            : Finding.Error(Topic, $"WireGuard does not connect {Finding.List(names)} with all other nodes", Advice);
    }

    /// <summary>Null for a machine without WireGuard.</summary>
    public static JsonObject? ToJson(PeerReport? peers) => peers is null ? null : new()
    {
        ["directCount"] = peers.DirectCount,
        ["relayedCount"] = peers.RelayedCount,
        ["silentCount"] = peers.SilentCount,
        ["relayed"] = new JsonObject(
            peers.Relayed.Select(static way => KeyValuePair.Create(way.Key, (JsonNode?)way.Value))),
        ["silent"] = new JsonArray([.. peers.Silent.Select(static name => JsonValue.Create(name))]),
    };

    /// <summary>The file of a process that has ended says nothing of the present.</summary>
    private static IEnumerable<(string Name, PeerReport Peers)> ReportsOf(MachineFacts facts) =>
        facts is { IsNode: true, Runs: true, WireGuard: { } own }
            ? [(facts.Machine!.Name, own)]
            : from machine in facts.Machines
              where machine.Report?.WireGuard is not null
              select (machine.Name, machine.Report!.WireGuard!);

    private static string NamesOf(IEnumerable<NodeFacts> nodes) => Finding.List(nodes.Select(static node => node.Name));
}
