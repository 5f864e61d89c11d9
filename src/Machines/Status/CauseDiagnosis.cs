using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.Credentials;

namespace Keelson.Machines.Status;

/// <summary>Says what may have caused the problems that other findings report.</summary>
internal static class CauseDiagnosis
{
    private const string Topic = "cause";

    /// <summary>A node also lists suspects if a check has failed through another node's fault.</summary>
    /// <param name="findings">Those of the checks.</param>
    public static IEnumerable<Finding> OfNetwork(
        IReadOnlyList<CheckedMachine> nodes, IEnumerable<Finding> findings, MachineFacts facts)
    {
        HashSet<string> blamed =
        [
            .. findings.Where(static each => each.Severity == FindingSeverity.Fault)
                .SelectMany(static each => each.Machines),
        ];
        return from node in nodes
               where blamed.Contains(node.Name)
               from result in node.Results
               group node.Name by result into same
               let finding = Describe(same.Key, Finding.List(same), facts)
               where finding is not null
               select finding.About(same);
    }

    public static IEnumerable<Finding> OfSilence(IReadOnlyList<SilentMachine> machines, MachineFacts facts) =>
        from machine in machines
        group machine by machine.Behaviour into same
        where same.Key != PortBehaviour.Reacts || same.Any(each => LacksOnlyTunnel(each, facts))
        select Describe(same.Key, Finding.List(same.Select(static each => each.Name)), same.First())
            .About(same.Select(static each => each.Name));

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

    /// <summary>Any other error of a machine that runs says itself what is wrong.</summary>
    private static bool LacksOnlyTunnel(SilentMachine silent, MachineFacts facts) => facts.Machines.Any(
        machine => machine.Name == silent.Name && machine.Role == MachineRole.Node
            && (machine.IsDown || machine.Response.Error?.Kind == FailureKind.TimedOut));

    private static Finding Describe(PortBehaviour behaviour, string names, SilentMachine first) => behaviour switch
    {
        PortBehaviour.Refuses => Finding.Error(
            Topic,
            $"Keelson has ended on {names}, or has not finished its start: {first.Port} refuses connections",
            "there, `keelson status` says why. If it is well there, another device has its address"),
        PortBehaviour.Hangs => Finding.Error(
            Topic,
            $"Keelson seems to hang on {names}: {first.Port} accepts connections, and does not respond",
            "there, run `systemctl restart keelson`"),
        PortBehaviour.Reacts => Finding.Warn(
            Topic,
            $"Keelson runs on {names}, but seems not to reach the masters",
            "let it connect to the masters' API port; `keelson status` there shows what it gets"),
        _ => Finding.Warn(
            Topic,
            $"{names} may be off or without a network: {first.Port} cannot be reached",
            "check its power and its cable. A machine behind a router or a firewall may only have lost its line"),
    };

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
        _ => null,
    };
}
