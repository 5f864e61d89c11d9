using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>
/// Diagnoses what users have asked for and not got. That may be their own mistake, so it is a warning and no fault,
/// and it holds up no upgrade.
/// </summary>
internal static class WaitingDiagnosis
{
    private const string Topic = "new pods";
    private const string ApplicationsTopic = "applications";

    public static IEnumerable<Finding> Of(CheckFacts checks, MachineFacts facts) =>
    [
        .. OfTaints(checks.Waiting, facts),
        .. OfRefusals(checks, facts),
        .. OfClaims(checks.Waiting, facts),
        .. OfPods(checks.Waiting, facts),
        .. from refused in checks.Waiting.RefusedDeployments
           select Finding.Warn(
               ApplicationsTopic,
               $"the Deployment {refused.Name} cannot create its pods: {refused.Reason}",
               "correct the Deployment, or what refuses its pods").OfObjects("Deployment", refused.Name),
        .. OfCrashes(checks.Nodes, facts),
        .. OfServices(checks.EmptyServices, facts),
        .. checks.ApplicationsError is { } error
            ? [Finding.Unchecked(ApplicationsTopic, $"not checked: {error}")]
            : (Finding[])[],
    ];

    private static IEnumerable<Finding> OfPods(WaitingWork waiting, MachineFacts facts) =>
        from pod in waiting.Pods
        group pod.Name by (pod.Node, pod.Reason, pod.IsQueued) into same
        let place = same.Key.Node.Length > 0 ? $"cannot start on {same.Key.Node}" : "cannot be placed"
        let text = $"{Finding.List(same)} {place}: {same.Key.Reason}"
        let first = same.First()
        select same.Key.IsQueued
            ? Finding.Unchecked(ApplicationsTopic, $"{text.TrimEnd('.')}. Pods of Jobs may only be waiting for room")
            : Finding.Warn(
                ApplicationsTopic,
                text,
                $"{facts.Kubectl("describe", "pod", "-n", first.Namespace, first.Name)} shows the details")
                .OfObjects("Pod", same);

    private static IEnumerable<Finding> OfCrashes(IEnumerable<CheckedMachine> nodes, MachineFacts facts) =>
        from node in nodes
        where node.Crashing.Count > 0
        let first = node.Crashing[0]
        select Finding.Warn(
            ApplicationsTopic,
            $"on {node.Name}, containers of {Finding.List(node.Crashing)} keep crashing",
            $"{facts.Kubectl("describe", "pod", "-n", first.Namespace, first.Name)} shows how, and its logs may "
                + "say why").OfObjects("Pod", node.Crashing);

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

    private static IEnumerable<Finding> OfServices(IReadOnlyList<EmptyService> empty, MachineFacts facts) =>
        from service in empty
        group service.Name by service.Lack into same
        let names = Finding.List(same)
        let text = $"no running pod matches the selector of the Service {names}, so calls are refused"
        let marking = facts.MarkIntended("service", same.First())
        let finding = same.Key switch
        {
            ServiceLack.Replicas => Finding.Unchecked(
                ApplicationsTopic, $"{text}. Its workload may be starting, or not meant to run now"),
            ServiceLack.Port => Finding.Warn(
                ApplicationsTopic,
                $"the pods of the Service {names} have no port with the name of its targetPort",
                $"correct that name. {marking}"),
            _ => Finding.Warn(ApplicationsTopic, text, $"correct the selector, or the labels of its pods. {marking}"),
        }
        select finding.OfObjects("Service", same);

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
