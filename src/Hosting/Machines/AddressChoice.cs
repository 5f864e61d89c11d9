using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Machines;

/// <summary>Chooses the address by which the other machines reach this one, which DHCP or people may change.</summary>
internal static class AddressChoice
{
    /// <summary>Any port will do: connecting a UDP socket sends nothing.</summary>
    private const int DiscardPort = 9;

    /// <summary>Whether the machine has the address. Mostly this need not list all interfaces of its pods.</summary>
    public static bool IsOwn(string address) => IPText.TryParse(address, out IPAddress? parsed)
        && (IPAddress.IsLoopback(parsed) || parsed.Equals(SourceFor(parsed)) || HasAddress(parsed));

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

    /// <summary>For a machine that has not joined: its address, or the default one once that is lost.</summary>
    public static string Follow(string current) =>
        (IsLoopback(current) || !IsOwn(current)) && FindDefault() is var found && !IsLoopback(found)
            ? found
            : current;

    /// <summary>Null while the machine has no network.</summary>
    public static string? FindByRoute(MachineFile machine, string directory) =>
        MastersOf(machine, directory)
            .Select(static server => IPText.TryParseEndPoint(server, out IPEndPoint? at) ? SourceFor(at.Address) : null)
            .FirstOrDefault(static source => source is not null && !IPAddress.IsLoopback(source))?.ToString()
        ?? (FindDefault() is var found && !IsLoopback(found) ? found : null);

    /// <summary>The first address by which others can reach the machine.</summary>
    public static string FindDefault() =>
        (from nic in NetworkInterface.GetAllNetworkInterfaces()
         where nic.OperationalStatus == OperationalStatus.Up
             && nic.NetworkInterfaceType != NetworkInterfaceType.Loopback
             && nic.GetIPProperties().GatewayAddresses.Count > 0
         from address in nic.GetIPProperties().UnicastAddresses
         where address.Address.AddressFamily == AddressFamily.InterNetwork
         select address.Address.ToString()).FirstOrDefault(IPAddress.Loopback.ToString());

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

    private static IPAddress? SourceFor(IPAddress target)
    {
        try
        {
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, DiscardPort);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            // There is no route.
            return null;
        }
    }
}
