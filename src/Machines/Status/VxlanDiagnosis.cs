using Keelson.Hosting.Flags;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.Machines.Status;

/// <summary>
/// Says which pairs of nodes cannot talk through VXLAN. That takes the word of both nodes, so that neither a node that
/// is just starting nor one that lies can make the cluster look broken.
/// </summary>
internal static class VxlanDiagnosis
{
    public const string Topic = "vxlan";

    private const string Advice = "nodes drop VXLAN that does not come from a node's address: if a router changes a "
        + $"node's source address, give that node the new address as {FlagNames.PublicAddress}. Otherwise open the "
        + "VXLAN port between them, by default UDP 8472";

    /// <summary>A master judges all pairs. A node knows only its own side.</summary>
    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        if (facts is { IsNode: true, Runs: true, Unknown: null, Vxlan.Cut: [_, ..] cut })
        {
            yield return Finding.Warn(
                Topic, $"the pods of {Finding.List(cut)} cannot be reached, although those machines respond", Advice);
        }

        if (FindFault(facts) is { } fault)
        {
            yield return fault;
        }

        string[] silent =
            [.. FindPairs(facts, static report => report.Silent).Except(FindPairs(facts, static report => report.Cut))];
        if (silent.Length > 0)
        {
            yield return Finding.Warn(
                Topic,
                $"no ping passes between these nodes, so their pods may not be able to talk: {Finding.List(silent)}",
                $"{Advice}. If a firewall only drops pings, allow them, or set --pod-mtu");
        }
    }

    /// <summary>Null unless two nodes reach each other's machines, and neither reaches the other's pods.</summary>
    private static Finding? FindFault(MachineFacts facts) =>
        FindPairs(facts, static report => report.Cut) is [_, ..] pairs
            ? Finding.Error(
                Topic,
                $"these nodes answer each other's pings, but not through VXLAN, which pods need: {Finding.List(pairs)}",
                $"{Advice}. If a firewall on them drops pings from the pod range, allow those")
            : null;

    private static string[] FindPairs(MachineFacts facts, Func<VxlanReport, IReadOnlyList<string>> peersOf)
    {
        ILookup<string, VxlanReport> reports = ReportsOf(facts);
        IEnumerable<string> pairs =
            from own in reports
            from peer in own.SelectMany(peersOf)
            where peer != own.Key && reports[peer].SelectMany(peersOf).Contains(own.Key)
            select Finding.Pair(own.Key, peer);
        // Where the packets of pods have passed, a firewall drops only the pings.
        return [.. pairs.Except(ExchangeDiagnosis.ListWorkingPairs(facts.Checks))];
    }

    private static ILookup<string, VxlanReport> ReportsOf(MachineFacts facts) => facts.Machines
        .Where(static machine => machine.Report?.Vxlan is not null)
        .ToLookup(static machine => machine.Name, static machine => machine.Report!.Vxlan!);
}
