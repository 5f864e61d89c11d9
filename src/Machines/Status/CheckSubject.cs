using Keelson.Hosting.Flags;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;

namespace Keelson.Machines.Status;

/// <summary>The words for one kind of check.</summary>
internal sealed record CheckSubject(string Kind, string Topic)
{
    private const string Restart = "restart the machine's service";

    /// <summary>The machines follow it. Null if success needs no line.</summary>
    public string? Passed { get; init; }

    /// <summary>By the machines and the check's target.</summary>
    public required Func<string, string, string> Failed { get; init; }

    public required string Advice { get; init; }

    /// <summary>Whether it does not matter which machine has tried it.</summary>
    public bool IsClusters { get; init; }

    /// <summary>Whether a skipped check has failed, and is a fault if it has passed on another machine.</summary>
    public bool NeedsWitness { get; init; }

    /// <summary>The kinds whose failure on a machine makes this one fail there too.</summary>
    public IReadOnlyList<string> ExplainedBy { get; init; } = [];

    public static CheckSubject[] All(MachineFacts facts) =>
        [.. OfMasters(facts), .. OfNewPods(), .. OfPodNetwork(facts), .. OfOutside()];

    /// <summary>Whether a failure only follows from another, so that its own advice would mislead.</summary>
    public bool IsExplained(CheckResult result, CheckedMachine machine) => result.Outcome == CheckOutcome.Failed
        && machine.Results.Any(other => other.Outcome == CheckOutcome.Failed && ExplainedBy.Contains(other.Kind));

    private static CheckSubject[] OfMasters(MachineFacts facts) =>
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
        new(CheckKinds.Webhook, CheckDiagnosis.WebhooksTopic)
        {
            Failed = static (_, name) => $"the API refuses all that the webhook {name} has to admit",
            Advice = AdviseOnWebhook(facts),
            IsClusters = true,
        },
        new(CheckKinds.Access, TokenDiagnosis.Topic)
        {
            Failed = static (machines, _) => $"the API on {machines} does not serve pods with their token and CA",
            Advice = "for an untrusted certificate, delete the ConfigMap kube-root-ca.crt in default, which then comes "
                + "back. For a refusal, restart that master, which restores the default roles",
        },
        new(CheckKinds.Token, TokenDiagnosis.Topic)
        {
            Failed = static (machines, _) => $"the API on {machines} refuses a token that a master has just signed",
            Advice = "all masters need the right time, the same --service-account flags, and the same file "
                + $"{SharedFlags.KeyPathIn(facts.Directory)}. Correct the master on which that was changed, and "
                + "restart it. It may be the one that has signed",
            IsClusters = true,
        },
        new(CheckKinds.Roles, "roles")
        {
            Failed = static (_, _) => "default rights were deleted, so whoever needs them is refused",
            Advice = "restart a master's service, which restores them",
            IsClusters = true,
        },
        OfWorker(CheckKinds.Controllers, "they act on a new object", "they make no progress", facts),
        OfWorker(CheckKinds.Scheduler, "it decides on a new pod", "it makes no progress", facts),
    ];

    private static CheckSubject[] OfNewPods() =>
    [
        new(CheckKinds.Sandbox, "new pods")
        {
            Passed = "a trial pod starts on",
            Failed = static (machines, _) => $"no pod starts on {machines}",
            Advice = "correct that there. The log of the container runtime may say more",
        },
        new(CheckKinds.Folder, "volumes")
        {
            Failed = static (machines, folder) => $"no new volume can be made on {machines}, in {folder}",
            Advice = "repair that disk, or make room on it",
        },
    ];

    private static CheckSubject[] OfPodNetwork(MachineFacts facts) =>
    [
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
        new(CheckKinds.FormerDns, "DNS")
        {
            Failed = static (machines, former) =>
                $"pods that started earlier on {machines} still look for names in {former}, and find none",
            Advice = "give those nodes their former --cluster-domain and --cluster-dns, or delete those pods, so that "
                + "their successors get the new values",
            ExplainedBy = [CheckKinds.Dns],
        },
        new(CheckKinds.Service, "services")
        {
            Passed = "pods reach a Service on",
            Failed = static (machines, service) => $"pods on {machines} do not reach the API's Service {service}",
            Advice = "a firewall must let pods' packets pass to the masters' API port, and the sysctl "
                + $"net.ipv4.ip_forward must be 1. If both hold, {Restart}",
        },
        new(CheckKinds.NewService, "services")
        {
            Passed = "a new one works on",
            Failed = static (machines, _) => $"a new Service does not work on {machines}, although older ones do",
            Advice = "either the masters' changes do not arrive, as when large packets are lost on the way, or the "
                + $"node does not write its rules. Read its log, see that `nft` works there, and {Restart}",
            ExplainedBy = [CheckKinds.Service, CheckKinds.Link],
        },
        new(CheckKinds.NewName, "DNS")
        {
            Failed = static (machines, _) => $"the name of a new Service is not resolved on {machines}",
            Advice = $"the name server does not follow the API: read the log there, and {Restart}",
            ExplainedBy = [CheckKinds.Dns],
        },
        new(CheckKinds.UsersService, "services")
        {
            Failed = static (machines, service) =>
                $"pods on {machines} reach the pods of {service}, but not the Service",
            Advice = $"remove other programs' rules for that address, such as an earlier kube-proxy's, or {Restart}",
            ExplainedBy = [CheckKinds.Service],
        },
        new(CheckKinds.Ingress, "Ingress")
        {
            Passed = "it responds on",
            Failed = static (machines, address) => $"it does not respond at {address}, as tried on {machines}",
            Advice = $"{facts.Kubectl("describe", "pods", "-n", WellKnown.IngressNamespace)} shows why. If those pods "
                + "are ready, a NetworkPolicy or a firewall keeps other pods from them",
        },
    ];

    private static CheckSubject[] OfOutside() =>
    [
        new(CheckKinds.Exit, "outgoing")
        {
            Passed = "pods reach their machine's router or resolver on",
            Failed = static (machines, places) =>
                $"pods on {machines} do not get out of the cluster, to {places}, although their machine does",
            Advice = "a firewall there must forward what pods send to other networks. If it keeps them inside on "
                + "purpose, let them reach TCP port 53 of one of those addresses",
            NeedsWitness = true,
        },
        new(CheckKinds.DefaultRoute, "outgoing")
        {
            Failed = static (machines, family) => $"pods on {machines} reach no other network over {family}",
            Advice = "repair the machine's network settings or its DHCP client; `ip route` there shows what is left. "
                + $"If the route was removed on purpose, {Restart}",
        },
        new(CheckKinds.NodePort, "node ports")
        {
            Passed = "one takes connections on",
            Failed = static (machines, port) => $"the port {port} is open on other nodes, but not on {machines}",
            Advice = "open the node ports in the firewalls on the way. If they are closed on purpose, give that Node "
                + $"the label {WellKnown.NoBalancersLabel}",
            ExplainedBy = [CheckKinds.Connection, CheckKinds.Service, CheckKinds.Loss],
        },
        new(CheckKinds.Resolvers, CheckDiagnosis.ResolversTopic)
        {
            Passed = "a resolver responds to",
            Failed = static (machines, resolvers) =>
                $"pods on {machines} resolve no name outside the cluster: their machine asks {resolvers} in vain",
            Advice = "repair that resolver, or correct /etc/resolv.conf there",
            NeedsWitness = true,
        },
    ];

    private static string AdviseOnWebhook(MachineFacts facts) =>
        "repair what the error names. For a webhook that is gone for good, delete its configuration: "
        + $"{facts.Kubectl("get", "validatingwebhookconfigurations,mutatingwebhookconfigurations")} lists them";

    private static CheckSubject OfWorker(string work, string passed, string failed, MachineFacts facts)
    {
        string? holder = facts.Leases.FirstOrDefault(lease => lease.Work == work)?.Holder;
        return new CheckSubject(work, work)
        {
            Passed = passed,
            Failed = (_, _) => holder is null ? failed : $"{failed}, although {holder} has the lease",
            Advice = holder is null
                ? facts.ReadLog()
                : $"read the log of {holder}, and stop or restart it; another master then takes over",
            IsClusters = true,
        };
    }
}
