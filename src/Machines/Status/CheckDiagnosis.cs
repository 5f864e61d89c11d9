using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;

namespace Keelson.Machines.Status;

/// <summary>Says which of a cluster's functions work, which fail on which machine, and which were not tried.</summary>
internal static class CheckDiagnosis
{
    public const string Topic = "checks";

    private const string Restart = "restart the machine's service";

    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        if (facts.Checks is not { } checks)
        {
            return [];
        }

        return
        [
            .. SubjectsOf(facts).SelectMany(subject => OfSubject(subject, [.. checks.Masters, .. checks.Nodes])),
            .. OfMissingIngress(checks, facts),
            .. ExchangeDiagnosis.Of(checks.Nodes, facts.IsNode),
            .. PodDiagnosis.Of(checks.Nodes, facts),
            .. OfUntried(checks, facts),
        ];
    }

    private static Subject[] SubjectsOf(MachineFacts facts) =>
    [
        new(CheckKinds.Write, "API")
        {
            Passed = "writes, reads and watches work on",
            Failed = static (machines, _) => $"the API fails on {machines}",
            Advice = $"fix the store's faults first, if there are any; otherwise {facts.ReadLog()} there",
        },
        new(CheckKinds.Admission, "new pods")
        {
            Failed = static (_, _) => "the API takes no new pod",
            Advice = "repair what the error names. For a webhook that is gone for good, delete its configuration: "
                + $"{facts.Kubectl("get", "validatingwebhookconfigurations,mutatingwebhookconfigurations")} lists them",
            IsClusters = true,
        },
        OfWorker(CheckKinds.Controllers, "they act on a new object", "they make no progress", facts),
        OfWorker(CheckKinds.Scheduler, "it decides on a new pod", "it makes no progress", facts),
        new(CheckKinds.Sandbox, "new pods")
        {
            Passed = "a sandbox starts on",
            Failed = static (machines, _) => $"no sandbox starts on {machines}",
            Advice = "correct that there; the log of the container runtime may say more",
        },
        new(CheckKinds.Link, ExchangeDiagnosis.Topic)
        {
            Failed = static (machines, _) => $"no new pod gets a link on {machines}",
            Advice = "correct that there",
        },
        new(CheckKinds.Dns, "DNS")
        {
            Passed = "pods resolve a Service's name on",
            Failed = static (machines, server) => $"pods on {machines} resolve no name at {server}",
            Advice = $"let pods reach port 53 of that address through the machine's firewall. If they may, {Restart}",
        },
        new(CheckKinds.Service, "services")
        {
            Passed = "pods reach a Service on",
            Failed = static (machines, service) => $"pods on {machines} do not reach the API's Service {service}",
            Advice = "a firewall must let pods' packets pass to the masters' API port, and the sysctl "
                + $"net.ipv4.ip_forward must be 1. If both hold, {Restart}",
        },
        new(CheckKinds.Ingress, "Ingress")
        {
            Passed = "it responds on",
            Failed = static (machines, address) => $"it does not respond at {address}, as tried on {machines}",
            Advice = $"{facts.Kubectl("describe", "pods", "-n", WellKnown.IngressNamespace)} shows why. If those pods "
                + "are ready, a NetworkPolicy or a firewall keeps other pods from them",
        },
    ];

    private static Subject OfWorker(string work, string passed, string failed, MachineFacts facts)
    {
        string? holder = facts.Leases.FirstOrDefault(lease => lease.Work == work)?.Holder;
        return new Subject(work, work)
        {
            Passed = passed,
            Failed = (_, _) => holder is null ? failed : $"{failed}, although {holder} has the lease",
            Advice = holder is null
                ? facts.ReadLog()
                : $"read the log of {holder}, and stop or restart it; another master then takes over",
            IsClusters = true,
        };
    }

    /// <summary>Many machines fail for one reason, and then share a line.</summary>
    private static IEnumerable<Finding> OfSubject(Subject subject, CheckedMachine[] machines)
    {
        (string Machine, CheckResult Result)[] all =
        [
            .. from machine in machines
               from result in machine.Results
               where result.Kind == subject.Kind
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
            Finding finding = same.Key.Outcome == CheckOutcome.Failed
                ? Finding.Error(
                    subject.Topic, $"{subject.Failed(names, same.Key.Target)}: {same.Key.Detail}", subject.Advice)
                : Finding.Unchecked(
                    subject.Topic, $"not checked{(subject.IsClusters ? "" : $" on {names}")}: {same.Key.Detail}");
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

    /// <summary>The words for one kind of check.</summary>
    private sealed record Subject(string Kind, string Topic)
    {
        /// <summary>The machines follow it. Null if success needs no line.</summary>
        public string? Passed { get; init; }

        /// <summary>By the machines and the check's target.</summary>
        public required Func<string, string, string> Failed { get; init; }

        public required string Advice { get; init; }

        /// <summary>Whether it does not matter which machine has tried it.</summary>
        public bool IsClusters { get; init; }
    }
}
