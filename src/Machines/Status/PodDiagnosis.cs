using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>Diagnoses the pods that really run: whether they are connected, and whether the API is true.</summary>
internal static class PodDiagnosis
{
    private const string Topic = "pods";
    private const string EndpointsTopic = "endpoints";

    public static IEnumerable<Finding> Of(IReadOnlyList<CheckedMachine> nodes, MachineFacts facts)
    {
        Finding[] bad =
        [
            .. OfSharedRanges(facts),
            .. OfSharedAddresses(nodes, facts),
            .. nodes.SelectMany(node => OfSilent(node, facts)),
            .. nodes.SelectMany(node => OfDifferences(node, facts)),
        ];
        int count = nodes.Sum(static node => node.Pods?.Count ?? 0);
        return bad.Length == 0 && count > 0
            ? [Finding.Ok(Topic, $"the API's status and address are true for {Finding.Count(count, "pod")}")]
            : bad;
    }

    public static IEnumerable<Finding> OfEndpoints(IReadOnlyList<ReadyEndpoint> wrong, MachineFacts facts) =>
        from endpoint in wrong
        group endpoint.Address by (endpoint.Namespace, endpoint.Service, endpoint.Slice) into same
        select Finding.Error(
            EndpointsTopic,
            $"the Service {same.Key.Namespace}/{same.Key.Service} leads to {Finding.List(same)}, where none of its "
                + $"pods or servers runs. The EndpointSlice {same.Key.Slice} has that",
            $"{facts.Kubectl("delete", "endpointslice", "-n", same.Key.Namespace, same.Key.Slice)} removes it. For a "
                + "Service with a selector, the controllers then write a correct one");

    private static string Delete(MachineFacts facts, string pod) => pod.Split('/') is [var space, var name]
        ? $"{facts.Kubectl("delete", "pod", "-n", space, name)}{(facts.IsNode ? " or the same on a master" : "")}"
        : "its deletion";

    private static IEnumerable<Finding> OfSharedRanges(MachineFacts facts) =>
        from node in facts.Nodes
        from range in node.PodRanges
        group node.Name by range into same
        where same.Count() > 1
        select Finding.Error(
            "addresses",
            $"{Finding.List(same)} give their pods addresses from the same range, {same.Key}",
            $"run {facts.Command("leave", same.Last())}, and join that machine again").About(same);

    private static IEnumerable<Finding> OfSharedAddresses(IReadOnlyList<CheckedMachine> nodes, MachineFacts facts)
    {
        (string Address, (string Pod, string Node)[] Holders)[] shared =
        [
            .. from node in nodes
               from pod in node.Pods ?? []
               from address in pod.Addresses
               group (pod.Name, node.Name) by address into same
               where same.Count() > 1
               select (same.Key, same.ToArray()),
        ];
        if (shared is [var (first, holders), ..])
        {
            string more = shared.Length > 1 ? $", and {shared.Length - 1} more are shared likewise" : "";
            yield return Finding.Error(
                "addresses",
                $"the pods {Finding.List(holders.Select(static each => $"{each.Pod} on {each.Node}"))} have the same "
                    + $"address, {first}{more}; a Service may answer from the wrong pod",
                $"a new pod gets an address of its node's present range: {Delete(facts, holders[^1].Pod)}")
                .About(shared.SelectMany(static each => each.Holders).Select(static each => each.Node));
        }
    }

    private static IEnumerable<Finding> OfSilent(CheckedMachine node, MachineFacts facts)
    {
        IEnumerable<IGrouping<(CheckOutcome Outcome, string Detail), string>> groups =
            from result in node.Results
            where result is { Kind: CheckKinds.Pod, Outcome: not CheckOutcome.Passed }
            group result.Target by (result.Outcome, result.Detail);
        foreach (IGrouping<(CheckOutcome Outcome, string Detail), string> same in groups)
        {
            string pods = $"{Finding.List(same)} on {node.Name}";
            yield return (same.Key.Outcome == CheckOutcome.Failed
                ? Finding.Error(
                    ExchangeDiagnosis.Topic,
                    $"cut off from the network: {pods} ({same.Key.Detail})",
                    "unless the node's firewall or routes are the cause, a new pod gets a new link: "
                        + Delete(facts, same.First()))
                : Finding.Unchecked(ExchangeDiagnosis.Topic, $"not checked for {pods}: {same.Key.Detail}"))
                .About(node.Name);
        }
    }

    private static IEnumerable<Finding> OfDifferences(CheckedMachine node, MachineFacts facts)
    {
        foreach (IGrouping<bool, PodDifference> same in node.Differences.GroupBy(static each => each.IsUnknown))
        {
            string others = Finding.List(same.Skip(1).Select(static each => each.Pod));
            string text = $"on {node.Name}, {same.First().Pod} {same.First().Text}"
                + (others.Length > 0 ? $"; the API is also wrong about {others}" : "");
            string advice =
                $"{facts.Command("logs", node.Name)} may say why. A restart of its service makes it report anew";
            yield return (same.Key
                ? Finding.Warn(Topic, text, $"after a forced deletion it stops by itself. Otherwise {advice}")
                : Finding.Error(Topic, text, advice)).About(node.Name);
        }
    }
}
