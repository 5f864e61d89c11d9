using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Local;

/// <summary>Chooses the address by which the other machines reach this one, which DHCP or people may change.</summary>
internal static class AddressChoice
{
    /// <summary>The flags of a temporary, duplicate, deprecated or tentative address (linux/if_addr.h).</summary>
    private const int Unstable = 0x01 | 0x08 | 0x20 | 0x40;

    /// <summary>Only a default route leads to this address for documentation (RFC 3849).</summary>
    private static readonly IPAddress Elsewhere = IPText.Parse("2001:db8:ffff:ffff::1");

    /// <summary>The same for IPv4: the former anycast address of 6to4, which no network has (RFC 7526).</summary>
    private static readonly IPAddress ElsewhereInIPv4 = IPText.Parse("192.88.99.1");

    /// <summary>How the links of container runtimes, pod networks and hypervisors are usually named.</summary>
    private static readonly string[] InnerLinks =
        ["br-", "cali", "cni", "docker", "flannel", "keel", "lxc", "lxd", "podman", "veth", "virbr", "vxlan", "wgkeel"];

    /// <summary>In the order of preference.</summary>
    public static IReadOnlyList<AddressFamily> BothFamilies { get; } =
        [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <summary>Whether the machine has the address. Mostly this need not list all interfaces of its pods.</summary>
    public static bool IsOwn(string address) => IPText.TryParse(address, out IPAddress? parsed)
        && (IPAddress.IsLoopback(parsed) || parsed.Equals(HostAddresses.SourceFor(parsed)) || HasAddress(parsed));

    /// <summary>Records an address that a flag names, or that the machine joined with.</summary>
    public static MachineFile At(this MachineFile machine, string address) => machine with
    {
        Address = address,
        PreferredAddress = address == machine.PreferredAddress || IsOwn(address) ? address : null,
    };

    /// <summary>
    /// The preferred address while the machine has it, since at boot it may come late. Otherwise the one from which the
    /// machine reaches the masters.
    /// </summary>
    public static string Choose(MachineFile machine, string directory) =>
        machine.PreferredAddress is not { } preferred ? machine.Address
        : IsOwn(preferred) ? preferred
        : FindByRoute(machine, directory) ?? machine.Address;

    /// <summary>
    /// The address with which a machine that has not joined starts. It keeps its recorded one while that is on a link
    /// with a gateway, so that of two routes the order at boot does not decide. In a network without a gateway it takes
    /// its recorded address or its only one.
    /// </summary>
    /// <param name="recorded">The address of its last start; null for none.</param>
    public static string FindFirst(IReadOnlyList<AddressFamily> families, string? recorded)
    {
        string routed = FindDefault(families);
        if (!families.Contains(AddressFamily.InterNetwork) || routed.Contains(':'))
        {
            return routed;
        }

        (string Link, bool HasGateway, string Address)[] own = [.. ListIPv4()];
        if (own.Any(each => each.Address == recorded && (each.HasGateway || IsLoopback(routed))))
        {
            return recorded!;
        }

        // A machine whose recorded address comes late must not settle on that of another network.
        return IsLoopback(routed) && (recorded is null || IsLoopback(recorded))
            && Array.FindAll(own, static each => !IsInner(each.Link)) is [var only]
            ? only.Address
            : routed;
    }

    /// <summary>
    /// For a machine that has not joined: its address, or the default one once that is lost. At boot, the preferred
    /// family may come later than the other, so the machine moves to it, and never back.
    /// </summary>
    /// <param name="recorded">As for <see cref="FindFirst"/>.</param>
    public static string Follow(string current, IReadOnlyList<AddressFamily> families, string? recorded)
    {
        AddressFamily own = IPText.Parse(current).AddressFamily;
        IEnumerable<AddressFamily> better = families.TakeWhile(family => family != own);
        string found = IsLoopback(current)
            ? FindFirst(families, recorded)
            : FindDefault(IsOwn(current) ? better : better.Append(own));
        return IsLoopback(found) || (IsMakeshift(IPText.Parse(found)) && own != AddressFamily.InterNetwork)
            ? current
            : found;
    }

    /// <summary>Null while the machine has no network.</summary>
    public static string? FindByRoute(MachineFile machine, string directory) =>
        MastersOf(machine, directory)
            .Select(static server =>
                IPText.TryParseEndPoint(server, out IPEndPoint? at) ? HostAddresses.SourceFor(at.Address) : null)
            .FirstOrDefault(static source => source is not null && !IPAddress.IsLoopback(source))?.ToString()
        ?? (FindDefault([IPText.Parse(machine.Address).AddressFamily]) is var own && !IsLoopback(own) ? own : null);

    /// <summary>The first address by which others can reach the machine; 127.0.0.1 if it has none.</summary>
    /// <param name="families">Null for <see cref="BothFamilies"/>.</param>
    public static string FindDefault(IEnumerable<AddressFamily>? families = null) => (families ?? BothFamilies)
        .Select(static family => family == AddressFamily.InterNetwork ? FindIPv4() : FindIPv6())
        .OfType<IPAddress>().OrderBy(IsMakeshift).FirstOrDefault(IPAddress.Loopback).ToString();

    /// <summary>
    /// Whether the address is this machine's own, rather than that of a gateway or load balancer in front of it.
    /// </summary>
    public static bool HasAddress(IPAddress address) => NetworkInterface.GetAllNetworkInterfaces()
        .Any(nic => nic.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address)));

    /// <summary>Records the address for this start of a machine that has joined.</summary>
    public static MachineFile Update(string directory, MachineFile before, string? given, TextWriter output)
    {
        MachineFile machine = IPText.TryParse(given, out _) ? before.At(given!)
            : before.PreferredAddress is null ? before.At(before.Address)
            : before with { Address = Choose(before, directory) };
        if (machine.Address != before.Address)
        {
            output.WriteLine($"this machine's address is now {machine.Address}; it was {before.Address}");
        }

        machine.Write(directory);
        return machine;
    }

    private static bool IsLoopback(string address) => IPAddress.IsLoopback(IPText.Parse(address));

    /// <summary>As ADDRESS:PORT; those known last come first.</summary>
    private static IEnumerable<string> MastersOf(MachineFile machine, string directory) =>
    [
        .. HintFile.Contacts.Read(directory),
        .. MemberProbe.ReadKnown(Path.Combine(directory, "store"), Path.Combine(directory, OwnFiles.StorePeers))
        .Select(member => new Uri(member.PeerURLs[0]).Authority),
        .. HintFile.Masters.Read(directory),
        .. machine.Servers,
    ];

    private static bool IsInner(string link) =>
        InnerLinks.Any(prefix => link.StartsWith(prefix, StringComparison.Ordinal));

    private static IEnumerable<(string Link, bool HasGateway, string Address)> ListIPv4()
    {
        // The columns begin with the link, the destination and the gateway.
        const string Table = "/proc/thread-self/net/route";
        HashSet<string> routed =
        [
            .. from line in File.Exists(Table) ? File.ReadAllLines(Table) : []
               let words = line.Split('\t')
               where words is [_, _, not "00000000", ..]
               select words[0],
        ];
        return from nic in NetworkInterface.GetAllNetworkInterfaces()
               where nic.OperationalStatus != OperationalStatus.Down
                   && nic.NetworkInterfaceType != NetworkInterfaceType.Loopback
               from own in nic.GetIPProperties().UnicastAddresses
               where own.Address.AddressFamily == AddressFamily.InterNetwork && !IsMakeshift(own.Address)
               select (nic.Name, routed.Contains(nic.Name), $"{own.Address}");
    }

    /// <summary>The kernel knows the routes' metrics, and those that have no gateway. Nothing is sent.</summary>
    private static IPAddress? FindIPv4() =>
        HostAddresses.SourceFor(ElsewhereInIPv4) is { } source && !source.IsWildcard() ? source : null;

    /// <summary>The default route's own source may be a temporary address, which changes daily (RFC 8981).</summary>
    private static IPAddress? FindIPv6()
    {
        const string Table = "/proc/thread-self/net/if_inet6";
        if (HostAddresses.SourceFor(Elsewhere) is not { IsIPv6LinkLocal: false } source || IPAddress.IsLoopback(source))
        {
            return null;
        }

        // The columns are the address, its link, prefix length, scope and flags. The order of the rows varies.
        (IPAddress Address, string Link, int Flags)[] all =
        [
            .. from line in File.Exists(Table) ? File.ReadAllLines(Table) : []
               let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               select (new IPAddress(Convert.FromHexString(words[0])), words[1], Convert.ToInt32(words[4], 16)),
        ];
        string link = Array.Find(all, each => each.Address.Equals(source)).Link;
        return all.Where(each => each.Link == link && (each.Flags & Unstable) == 0 && !each.Address.IsIPv6LinkLocal)
            .Select(static each => each.Address).MinBy(static each => $"{each}", StringComparer.Ordinal) ?? source;
    }

    /// <summary>A DHCP client gives itself such an address on a network without IPv4 (RFC 3927).</summary>
    private static bool IsMakeshift(IPAddress address) => address.GetAddressBytes() is [169, 254, _, _];
}
