using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.Credentials;

namespace Keelson.Machines.Status;

/// <summary>Says what may have caused the problems that other findings report.</summary>
internal static class CauseDiagnosis
{
    public const string Topic = "cause";

    /// <summary>A node also lists suspects if a check has failed through another node's fault.</summary>
    /// <param name="findings">Those of the checks.</param>
    public static IEnumerable<Finding> OfSuspects(
        IReadOnlyList<CheckedMachine> nodes, IEnumerable<Finding> findings, MachineFacts facts)
    {
        HashSet<string> blamed =
        [
            .. findings.Where(static each => each.Severity == FindingSeverity.Fault)
                .SelectMany(static each => each.Machines),
        ];
        return from node in nodes
               where blamed.Contains(node.Name)
               from result in node.Results.Distinct()
               group node.Name by result into same
               let finding = Describe(same.Key, Finding.List(same), facts)
               where finding is not null
               select finding.About(same);
    }

    /// <summary>A cluster may work with wrong clocks, so they are only named beside a fault.</summary>
    public static IEnumerable<Finding> OfClocks(IEnumerable<Finding> findings, MachineFacts facts) =>
        from machine in facts.Machines
        let skew = machine.Report?.Now - facts.Now ?? TimeSpan.Zero
        where skew.Duration() > SigningRequest.Backdating
            && findings.Any(static each => each.Severity == FindingSeverity.Fault)
        select Finding.Warn(
            Topic,
            $"the clock of {machine.Name} is {TaskDiagnosis.AgeOf(skew.Duration())} "
                + $"{(skew > TimeSpan.Zero ? "ahead of" : "behind")} this machine's, so tokens and certificates may be "
                + "refused",
            "run `timedatectl set-ntp true` on the machine whose time is wrong").About(machine.Name);

    private static Finding? Describe(CheckResult suspect, string names, MachineFacts facts) => suspect switch
    {
        { Kind: CheckKinds.Forwarding } => Finding.Warn(
            Topic,
            $"on {names}, forwarding is off for a link: {suspect.Target} is 0",
            $"there, run {Remedies.Quote("sysctl", "-w", $"{suspect.Target}=1")}, and correct /etc/sysctl.d"),
        { Kind: CheckKinds.RoutingTable } => Finding.Warn(
            Topic,
            $"on {names}, the routing table {suspect.Target} takes the packets for pods, as VPN clients do",
            "there, `ip rule` shows the rule that selects it. Keep the pod range out of that table"),
        { Kind: CheckKinds.Overlap } => Finding.Warn(
            Topic,
            $"on {names}, the route to {suspect.Detail} on the link {suspect.Target} takes the packets for pods",
            "remove that route, or give its link another network. Docker and VPN clients often make such routes"),
        { Kind: CheckKinds.Tracking } => Finding.Warn(
            Topic,
            $"on {names}, the kernel's table of connections is full",
            $"there, raise the sysctl net/{suspect.Target}, or find who opens so many connections"),
        { Kind: CheckKinds.DnsService } when suspect.Target.Split('/') is [var space, var name] => Finding.Warn(
            Topic,
            $"the Service {suspect.Target} has the address of the cluster's DNS, and gets the queries of {names}",
            "if names are not resolved, repair its pods, or let the nodes answer again: "
                + facts.Kubectl("delete", "service", "-n", space, name)),
        { Kind: CheckKinds.Firewall } => Finding.Warn(
            Topic,
            $"on {names}, the firewall's {suspect.Target} has "
                + (suspect.Detail.Length > 0 ? $"the rule \"{suspect.Detail}\"" : "rules that drop or divert packets"),
            $"there, {Remedies.Quote(["nft", "list", .. suspect.Target.Split(' ')])} shows it. It must not apply to "
                + "the packets of pods"),
        { Kind: CheckKinds.Processes } => Finding.Warn(
            Topic,
            $"on {names}, pods have reached their limit of processes and threads: {suspect.Detail}",
            $"stop the pod that has so many, or raise pids.max of the control group {suspect.Target}"),
        { Kind: CheckKinds.Inodes } => Finding.Warn(
            Topic,
            $"on {names}, the disk of {suspect.Target} has no inodes left",
            Remedies.FreeInodes),
        _ => null,
    };
}
