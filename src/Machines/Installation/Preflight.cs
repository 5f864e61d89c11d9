using System.Net;
using System.Net.NetworkInformation;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.Machines.Installation;

/// <summary>Reads what <see cref="PreflightRules"/> judges. It changes nothing.</summary>
internal sealed class Preflight(TimeProvider time)
{
    private const string Cgroups = "/sys/fs/cgroup";

    public static bool HasUnifiedCgroups => File.Exists($"{Cgroups}/cgroup.controllers");

    private static string Kernel => File.ReadAllText("/proc/sys/kernel/osrelease").Trim();

    public async Task<IReadOnlyList<Finding>> RunAsync(MachineNeeds needs)
    {
        if (!needs.RunsPods)
        {
            // An arbiter does not need nftables itself.
            Finding firewall = await CheckFirewallAsync(needs);
            return
            [
                .. PreflightRules.OfClock(time.GetUtcNow()),
                PreflightRules.OfPorts(needs.Ports, needs.IsRunning ? [] : ReadPorts()),
                .. firewall.Severity == FindingSeverity.Fault ? [] : (Finding[])[firewall],
            ];
        }

        string[] programs = needs.RunsContainerd ? ["containerd", "ctr", "runc", "nft"] : ["nft"];
        return
        [
            PreflightRules.OfKernel(Kernel),
            PreflightRules.OfCgroups(HasUnifiedCgroups, ReadControllers()),
            PreflightRules.OfPrograms(programs, IsInstalled),
            .. needs.HasWireGuard ? [CheckWireGuard()] : (Finding[])[],
            .. PreflightRules.OfHostsFile(File.Exists("/etc/hosts")),
            .. PreflightRules.OfClock(time.GetUtcNow()),
            PreflightRules.OfPorts(needs.Ports, needs.IsRunning ? [] : ReadPorts()),
            PreflightRules.OfRanges(needs.Ranges, needs.IsRunning ? [] : ReadRoutes()),
            await CheckFirewallAsync(needs),
        ];
    }

    public Finding CheckWireGuard() => PreflightRules.OfWireGuard(
        Directory.Exists("/sys/module/wireguard")
            || Directory.Exists($"/lib/modules/{Kernel}/kernel/drivers/net/wireguard"),
        IsInstalled);

    private bool IsInstalled(string name) => new Tool(name, time).Find() is not null;

    private static string[] ReadControllers() => HasUnifiedCgroups
        ? File.ReadAllText($"{Cgroups}/cgroup.controllers").Trim().Split(' ')
        : [.. (Directory.Exists(Cgroups) ? Directory.GetDirectories(Cgroups) : []).Select(Path.GetFileName)!];

    private static int[] ReadPorts() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static each => each.Port)];

    /// <summary>Without those that an earlier start has left.</summary>
    private static (IPNetwork Network, string Link, bool IsLocal)[] ReadRoutes()
    {
        using var kernel = new KernelNetwork();
        return
        [
            .. from each in OthersRoutes.Of(kernel.Routes.List(), kernel.Links.List())
               select (each.Route.Destination, each.Link, each.Route.Gateway is null),
        ];
    }

    private async Task<Finding> CheckFirewallAsync(MachineNeeds needs)
    {
        try
        {
            string rules = await new Tool("nft", time).RunAsync(["--terse", "list", "ruleset"], CancellationToken.None);
            return PreflightRules.OfFirewall(rules, needs.Ports, needs.RunsPods, needs.HasWireGuard);
        }
        catch (IOException exception)
        {
            return Finding.Error(
                "firewall",
                $"nftables does not work: {exception.Message}",
                "install it, and load the module nf_tables");
        }
    }
}
