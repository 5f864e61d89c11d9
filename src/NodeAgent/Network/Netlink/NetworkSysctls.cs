using Keelson.Network;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The settings below /proc/sys/net, of the network namespace in which the calling thread is.</summary>
internal static class NetworkSysctls
{
    private const string Root = "/proc/sys/net/";

    /// <summary>Null if the kernel has no such setting, as without IPv6.</summary>
    public static string? Read(string name) => File.Exists(Root + name) ? File.ReadAllText(Root + name).Trim() : null;

    /// <summary>Writes nothing if the setting has the value already, or if there is no such setting.</summary>
    public static void Set(string name, string value)
    {
        if (Read(name) is { } now && now != value)
        {
            File.WriteAllText(Root + name, value);
        }
    }

    public static void TurnOnForwarding(IPFamily family)
    {
        const string ipv6 = "ipv6/conf/all/forwarding";
        if (family == IPFamily.IPv4)
        {
            Set("ipv4/ip_forward", "1");
        }
        else if (Read(ipv6) == "0")
        {
            KeepRouterAdvertisements();
            Set(ipv6, "1");
        }
    }

    /// <summary>With accept_ra 1, a machine that begins to forward drops the default route it has learned.</summary>
    private static void KeepRouterAdvertisements()
    {
        foreach (string link in Directory.GetDirectories(Root + "ipv6/conf").Select(static path => path[Root.Length..]))
        {
            if (Path.GetFileName(link) is not ("all" or "default" or "lo")
                && Read($"{link}/accept_ra") == "1" && Read($"{link}/forwarding") == "0")
            {
                Set($"{link}/accept_ra", "2");
            }
        }
    }
}
