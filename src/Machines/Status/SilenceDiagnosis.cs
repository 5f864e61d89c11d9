using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Hosting.Local;
using Keelson.Machines.Checks;

namespace Keelson.Machines.Status;

/// <summary>Says why machines give no report.</summary>
internal static class SilenceDiagnosis
{
    private const string Topic = CauseDiagnosis.Topic;

    /// <summary>Machines with the same cause share a line, which has the details of the first.</summary>
    public static IEnumerable<Finding> Of(CheckFacts checks, MachineFacts facts)
    {
        // The best evidence comes first, and each machine gets only one cause.
        Cause[] causes =
        [
            .. checks.SharedAddresses.Select(OfSharedAddress),
            .. OfExpiries(facts),
            .. OfLastErrors(facts),
            .. OfPeerPorts(facts),
            .. checks.Silent.Where(each => each.Behaviour != PortBehaviour.Reacts || LacksOnlyTunnel(each.Name, facts))
                .Select(OfPort),
            .. OfTunnels(facts),
        ];
        return from cause in causes.DistinctBy(static each => each.Machine)
               group cause by cause.Key into same
               let names = same.Select(static each => each.Machine)
               select same.First().Describe(Finding.List(names)).About(names);
    }

    private static Cause OfSharedAddress(SharedAddress shared) => new(shared.Machine, shared, name => Finding.Error(
        Topic,
        $"several devices answer for the address of {name}, {shared.Address}: {string.Join(", ", shared.Holders)}",
        $"`ip link` on {name} shows which are its own. Give the other device another address"));

    private static IEnumerable<Cause> OfExpiries(MachineFacts facts) =>
        from name in facts.Machines.Where(static each => each.Report is null).Select(static each => each.Name)
            .Intersect(ListNodes(facts, TunnelLack.Expired))
        select new Cause(name, TunnelLack.Expired, names => Finding.Error(
            Topic,
            $"the masters refuse {names}, whose certificate has expired",
            $"run {facts.Command("token", "create")}, and the line that it prints there. Pods keep running"));

    /// <summary>The nodes whose latest contact with any master has ended for that reason.</summary>
    private static IEnumerable<string> ListNodes(MachineFacts facts, string reason) =>
        (from master in facts.Machines
         from lack in master.Report?.TunnelLacks ?? []
         group lack by lack.Node into same
         where same.MinBy(static each => each.AgeSeconds)!.Reason == reason
         select same.Key).Except(ListConnected(facts));

    private static IEnumerable<string> ListConnected(MachineFacts facts) =>
        facts.Machines.SelectMany(static master => master.Report?.Tunnels ?? []);

    private static IEnumerable<Cause> OfLastErrors(MachineFacts facts) =>
        from machine in facts.Machines
        where machine.Report is null
        join node in facts.Nodes on machine.Name equals node.Name
        where node.LastError is not null
        select new Cause(node.Name, node.LastError!, names => Finding.Error(
            Topic,
            $"Keelson has exited on {names} with: {node.LastError}",
            "correct that there, and run `systemctl restart keelson`"));

    private static IEnumerable<Cause> OfPeerPorts(MachineFacts facts) =>
        from member in facts.Store is { IsExternal: false } store ? store.Members : []
        where member.Error is { Kind: FailureKind.TimedOut or FailureKind.Other } && member.Url.Length > 0
        where facts.Servers.Any(each => each is { Error: null, IsOwn: false } && facts.NameOf(each) == member.Name)
        let port = new Uri(member.Url).Port
        select new Cause(member.Name, port, names => Finding.Error(
            Topic,
            $"the API port of {names} responds, but its peer port {port} does not",
            $"let the masters reach each other's TCP port {port} through their firewalls"));

    /// <summary>Any other error of a machine that runs says itself what is wrong.</summary>
    private static bool LacksOnlyTunnel(string name, MachineFacts facts) => facts.Machines.Any(
        machine => machine.Name == name && machine.Role == MachineRole.Node
            && (machine.IsDown || machine.Response.Error?.Kind == FailureKind.TimedOut));

    private static Cause OfPort(SilentMachine silent) => new(silent.Name, silent.Behaviour, names =>
        silent.Behaviour switch
        {
            PortBehaviour.Refuses => Finding.Error(
                Topic,
                $"Keelson has exited on {names}, or has not finished its start: {silent.Port} refuses connections",
                "there, `keelson status` says why. If it is well there, another device has its address"),
            PortBehaviour.Hangs => Finding.Error(
                Topic,
                $"Keelson seems to hang on {names}: {silent.Port} accepts connections, and does not respond",
                "there, run `systemctl restart keelson`"),
            PortBehaviour.Reacts => Finding.Warn(
                Topic,
                $"Keelson runs on {names}, but seems not to reach the masters",
                "let it connect to the masters' API port; `keelson status` there shows what it gets"),
            _ => Finding.Warn(
                Topic,
                $"{names} may be off or without a network: {silent.Port} cannot be reached",
                "check its power and its cable. A machine behind a router or a firewall may only have lost its line"),
        });

    /// <summary>A node that may be behind a router is known only by its tunnel.</summary>
    private static IEnumerable<Cause> OfTunnels(MachineFacts facts)
    {
        HashSet<string> stopped = [.. ListNodes(facts, TunnelLack.Stopped)];
        HashSet<string> open = [.. ListConnected(facts)];
        return from machine in facts.Machines
               where machine is { Role: MachineRole.Node, Report: null, IsKubelet: false }
               join node in facts.Nodes on machine.Name equals node.Name
               where node.DirectAddress is null && (node.Error is null || node.IsSilent)
               where node.IsSilent || machine.Response.Error?.Kind == FailureKind.TimedOut || !open.Contains(node.Name)
               select OfTunnel(node.Name, stopped.Contains(node.Name));
    }

    private static Cause OfTunnel(string node, bool hasStopped) => new(node, hasStopped, names => hasStopped
        ? Finding.Error(
            Topic,
            $"Keelson was stopped on {names}, and has not connected to the masters since",
            "there, run `systemctl start keelson`. If it runs, `keelson status` there says why it does not connect")
        : Finding.Error(
            Topic,
            $"{names} does not reach the masters' API port: it is silent, and has not said that it stops",
            "check its line, its router and its firewall. It may also be off, or Keelson may hang there"));

    /// <param name="Key">Equal for machines that share a line.</param>
    /// <param name="Describe">Takes their names.</param>
    private sealed record Cause(string Machine, object Key, Func<string, Finding> Describe);
}
