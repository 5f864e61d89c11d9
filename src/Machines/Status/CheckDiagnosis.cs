using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;

namespace Keelson.Machines.Status;

/// <summary>Says which of a cluster's functions work, which fail on which machine, and which were not tried.</summary>
internal static class CheckDiagnosis
{
    public const string Topic = "checks";

    /// <summary>What fails under these topics is no part of Keelson, and may fail at any time.</summary>
    public const string ResolversTopic = "outside DNS", WebhooksTopic = "webhooks";

    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        if (facts.Checks is not { } checks)
        {
            return [];
        }

        Finding[] findings =
        [
            .. TokenDiagnosis.Of(checks, facts),
            .. CheckSubject.All(facts).SelectMany(subject => OfSubject(subject, [.. checks.Masters, .. checks.Nodes])),
            .. OfMissingIngress(checks, facts),
            .. ExchangeDiagnosis.Of(checks.Nodes, facts),
            .. PodDiagnosis.Of(checks.Nodes, facts),
            .. PodDiagnosis.OfEndpoints(checks.WrongEndpoints, facts),
        ];
        return
        [
            .. SilenceDiagnosis.Of(checks, facts),
            .. CauseDiagnosis.OfSuspects(checks.Nodes, findings, facts),
            .. findings,
            .. WaitingDiagnosis.Of(checks, facts),
            .. OfUntried(checks, facts),
        ];
    }

    /// <summary>Many machines fail for one reason, and then share a line.</summary>
    private static IEnumerable<Finding> OfSubject(CheckSubject subject, CheckedMachine[] machines)
    {
        (string Machine, CheckResult Result)[] all =
        [
            .. from machine in machines
               from result in machine.Results
               where result.Kind == subject.Kind && !subject.IsExplained(result, machine)
               select (machine.Name, result),
        ];
        ILookup<CheckResult, string> others = all.Where(static each => each.Result.Outcome != CheckOutcome.Passed)
            .Distinct().ToLookup(static each => each.Result, static each => each.Machine);
        string[] passed =
            [.. all.Select(static each => each.Machine).Except(others.SelectMany(static same => same))];
        if (passed.Length > 0 && subject.Passed is { } text)
        {
            yield return Finding.Ok(subject.Topic, subject.IsClusters ? text : $"{text} {Finding.List(passed)}");
        }

        foreach (IGrouping<CheckResult, string> same in others)
        {
            string names = Finding.List(same);
            string failure = $"{subject.Failed(names, same.Key.Target)}: {same.Key.Detail}";
            string skip = subject.NeedsWitness
                ? $"{failure}. That may be intended"
                : $"not checked{(subject.IsClusters ? "" : $" on {names}")}: {same.Key.Detail}";
            Finding finding = same.Key.Outcome == CheckOutcome.Failed || (subject.NeedsWitness && passed.Length > 0)
                ? Finding.Error(subject.Topic, failure, subject.Advice)
                : Finding.Unchecked(subject.Topic, skip);
            yield return finding.About(subject.IsClusters ? [] : same);
        }
    }

    /// <summary>A node that provides Services calls the controller's, if that exists.</summary>
    private static IEnumerable<Finding> OfMissingIngress(CheckFacts checks, MachineFacts facts)
    {
        CheckResult[] results = [.. checks.Nodes.SelectMany(static node => node.Results)];
        if (checks.WantsIngress && !results.Any(static each => each.Kind == CheckKinds.Ingress)
            && results.Any(static each => each is { Kind: CheckKinds.Service, Outcome: not CheckOutcome.Skipped }))
        {
            yield return Finding.Error(
                "Ingress",
                $"the Service {WellKnown.IngressNamespace}/{WellKnown.IngressService} does not exist",
                $"{facts.Kubectl("apply", "-f", Path.Combine(facts.Directory, "ingress.yaml"))} installs it again");
        }
    }

    private static IEnumerable<Finding> OfUntried(CheckFacts checks, MachineFacts facts)
    {
        IEnumerable<IGrouping<QueryFailure, string>> failures =
            from machine in checks.Masters.Concat(checks.Nodes)
            where machine.Error is not null
            group machine.Name by machine.Error;
        foreach (IGrouping<QueryFailure, string> same in failures)
        {
            string text = $"not done on {Finding.List(same.Distinct())}: {same.Key}";
            yield return (same.Key.Kind == FailureKind.Unsupported
                ? Finding.Unchecked(Topic, text)
                : Finding.Warn(Topic, text, "check again; if it lasts, read the log there")).About(same);
        }

        string[] kubelets =
            [.. from node in facts.Nodes where node is { IsKubelet: true, Error: null } select node.Name];
        if (kubelets.Length > 0)
        {
            yield return Finding.Unchecked(Topic, $"not done on {Finding.List(kubelets)}: a kubelet has none")
                .About(kubelets);
        }
    }
}
