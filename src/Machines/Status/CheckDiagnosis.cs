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

    private const string Restart = "restart the machine's service";

    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        if (facts.Checks is not { } checks)
        {
            return [];
        }

        Finding[] findings =
        [
            .. SubjectsOf(facts).SelectMany(subject => OfSubject(subject, [.. checks.Masters, .. checks.Nodes])),
            .. OfMissingIngress(checks, facts),
            .. ExchangeDiagnosis.Of(checks.Nodes, facts),
            .. PodDiagnosis.Of(checks.Nodes, facts),
        ];
        return
        [
            .. OfTaints(checks, facts),
            .. findings,
            .. OfResolvers(checks.Nodes),
            .. CauseDiagnosis.OfNetwork(checks.Nodes, findings, facts),
            .. CauseDiagnosis.OfSilence(checks.Silent, facts),
            .. OfUntried(checks, facts),
        ];
    }

    /// <summary>The nodes that are ready and not cordoned, if each has a taint; otherwise none.</summary>
    public static NodeFacts[] ListTaintedIfAll(MachineFacts facts)
    {
        NodeFacts[] open = [.. facts.Nodes.Where(static node => node is { Error: null, IsCordoned: false })];
        return !facts.IsNode && Array.TrueForAll(open, static node => node.Taint is not null) ? open : [];
    }

    /// <summary>Some clusters reserve every node for certain pods, so only a pod that waits shows a problem.</summary>
    private static IEnumerable<Finding> OfTaints(CheckFacts checks, MachineFacts facts)
    {
        if (ListTaintedIfAll(facts) is [var first, ..] nodes)
        {
            string text = "every ready node has a taint, so only pods that tolerate one can start: "
                + Finding.List(nodes.Select(static node => $"{node.Name} ({node.Taint})"));
            yield return checks.WaitingPod is { } pod
                ? Finding.Warn(
                    "new pods",
                    $"{pod} fits no node, and {text}",
                    $"{facts.Kubectl("taint", "node", first.Name, $"{first.Taint}-")} removes one")
                : Finding.Unchecked("new pods", text);
        }
    }

    /// <summary>A network may have no resolver at all, so one must have responded here or to another node.</summary>
    private static IEnumerable<Finding> OfResolvers(IReadOnlyList<CheckedMachine> nodes)
    {
        ILookup<CheckResult, string> all = nodes
            .SelectMany(static node => node.Results, static (node, result) => (node.Name, Result: result))
            .Where(static each => each.Result.Kind == CheckKinds.Resolvers)
            .ToLookup(static each => each.Result, static each => each.Name);
        string[] served =
            [.. from same in all where same.Key.Outcome == CheckOutcome.Passed from name in same select name];
        if (served.Length > 0)
        {
            yield return Finding.Ok(ResolversTopic, $"the resolvers of {Finding.List(served)} respond");
        }

        foreach (IGrouping<CheckResult, string> same in
            all.Where(static same => same.Key.Outcome != CheckOutcome.Passed))
        {
            string text = $"pods on {Finding.List(same)} resolve no name outside the cluster: the machine gets no "
                + $"response from {same.Key.Target}";
            yield return (same.Key.Outcome == CheckOutcome.Failed || served.Length > 0
                ? Finding.Error(ResolversTopic, text, "repair that resolver, or correct /etc/resolv.conf there")
                : Finding.Unchecked(ResolversTopic, $"{text}, and never has")).About(same);
        }
    }

    private static Subject[] SubjectsOf(MachineFacts facts) =>
    [
        new(CheckKinds.Write, "API")
        {
            Passed = "writes, reads and watches work on",
            Failed = static (machines, _) => $"the API fails on {machines}",
            Advice = $"fix the store's faults first, if there are any; otherwise {facts.ReadLog()} there",
        },
        new(CheckKinds.Admission, "admission")
        {
            Failed = static (_, kind) => $"the API takes no new {kind}",
            Advice = AdviseOnWebhook(facts),
            IsClusters = true,
        },
        new(CheckKinds.Webhook, WebhooksTopic)
        {
            Failed = static (_, name) => $"the API refuses all that the webhook {name} has to admit",
            Advice = AdviseOnWebhook(facts),
            IsClusters = true,
        },
        OfWorker(CheckKinds.Controllers, "they act on a new object", "they make no progress", facts),
        OfWorker(CheckKinds.Scheduler, "it decides on a new pod", "it makes no progress", facts),
        new(CheckKinds.Sandbox, "new pods")
        {
            Passed = "a trial pod starts on",
            Failed = static (machines, _) => $"no pod starts on {machines}",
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
        new(CheckKinds.Exit, "way out")
        {
            Passed = "pods reach their machine's router or resolver on",
            Failed = static (machines, places) =>
                $"pods on {machines} do not get out of the cluster, to {places}, although their machine does",
            Advice = "a firewall there must forward what pods send to other networks. If it keeps them inside on "
                + "purpose, let them reach TCP port 53 of one of those addresses",
            NeedsWitness = true,
        },
        new(CheckKinds.NodePort, "node ports")
        {
            Passed = "one takes connections on",
            Failed = static (machines, port) => $"the port {port} is open on other nodes, but not on {machines}",
            Advice = "open the node ports in the firewalls on the way. If they are closed on purpose, give that Node "
                + $"the label {WellKnown.NoBalancersLabel}",
        },
    ];

    private static string AdviseOnWebhook(MachineFacts facts) =>
        "repair what the error names. For a webhook that is gone for good, delete its configuration: "
        + $"{facts.Kubectl("get", "validatingwebhookconfigurations,mutatingwebhookconfigurations")} lists them";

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

        /// <summary>Whether a skipped check has failed, and is a fault if it has passed on another machine.</summary>
        public bool NeedsWitness { get; init; }
    }
}
