using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>
/// Diagnoses what users wait for. That may be their own mistake, so it is a problem only together with a fact about the
/// cluster. But it never lets the cluster pass for well.
/// </summary>
internal static class WaitingDiagnosis
{
    private const string Topic = "new pods";

    public static IEnumerable<Finding> Of(CheckFacts checks, MachineFacts facts) =>
    [
        .. OfTaints(checks.Waiting, facts),
        .. OfRefusals(checks, facts),
        .. OfClaims(checks.Waiting, facts),
        .. OfServices(checks.EmptyServices),
        .. from pod in checks.Waiting.Pods
           group pod.Name by (pod.Node, pod.Reason) into same
           let place = same.Key.Node.Length > 0 ? $"cannot start on {same.Key.Node}" : "cannot be placed"
           select Finding.Unchecked(
               Topic, $"{Finding.List(same)} {place}, through the cluster's fault or its own: {same.Key.Reason}"),
    ];

    /// <summary>Some clusters reserve every node for certain pods.</summary>
    private static IEnumerable<Finding> OfTaints(WaitingWork waiting, MachineFacts facts)
    {
        NodeFacts[] open = [.. facts.Nodes.Where(static node => node is { Error: null, IsCordoned: false })];
        if (!facts.IsNode && open is [var first, ..] && Array.TrueForAll(open, static node => node.Taint is not null))
        {
            string text = "every ready node has a taint, so only pods that tolerate one can start: "
                + Finding.List(open.Select(static node => $"{node.Name} ({node.Taint})"));
            yield return waiting.Pods.FirstOrDefault(static each => each.Node.Length == 0) is { } pod
                ? Finding.Warn(
                    Topic,
                    $"{pod.Name} fits no node, and {text}",
                    $"{facts.Kubectl("taint", "node", first.Name, $"{first.Taint}-")} removes one")
                : Finding.Unchecked(Topic, text);
        }
    }

    /// <summary>A policy may refuse the check's pod, and still take all real ones.</summary>
    private static IEnumerable<Finding> OfRefusals(CheckFacts checks, MachineFacts facts) =>
        from refusal in checks.Masters.SelectMany(static master => master.Results)
        where refusal is { Kind: CheckKinds.Admission, Outcome: CheckOutcome.Skipped }
            && checks.Waiting.RefusedWorkload is not null
        select Finding.Warn(
            Topic,
            $"the namespace default refuses the pods of the {checks.Waiting.RefusedWorkload}, and the check's too: "
                + refusal.Detail,
            "change the quota or the policy; "
                + $"{facts.Kubectl("get", "events", "--field-selector", "reason=FailedCreate")} shows who is refused");

    /// <summary>A workload may be scaled to zero on purpose.</summary>
    private static IEnumerable<Finding> OfServices(IReadOnlyList<string> empty)
    {
        if (empty.Count > 0)
        {
            yield return Finding.Unchecked(
                "services", $"no running pod matches the selector of {Finding.List(empty)}, so calls are refused");
        }
    }

    private static IEnumerable<Finding> OfClaims(WaitingWork waiting, MachineFacts facts)
    {
        if (waiting.ClaimsWithoutClass.Count > 0)
        {
            yield return Finding.Warn(
                "volumes",
                $"no StorageClass is the default, so these claims wait: {Finding.List(waiting.ClaimsWithoutClass)}",
                $"annotate one of {facts.Kubectl("get", "storageclasses")} with "
                    + $"{Objects.Selection.VolumeMatching.DefaultClassAnnotation}=true, or name one in the claims");
        }
    }
}
