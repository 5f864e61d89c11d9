using System.Net;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Addresses on <c>lo</c> at which the machine answers, and which its other traffic does not use.</summary>
internal static class LocalAddresses
{
    /// <summary>The index of <c>lo</c> in every network namespace.</summary>
    public const int Loopback = 1;

    /// <summary>It may be there already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Add(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).AddPassive(LinkAddress.ForHost(Loopback, address));
    }

    /// <summary>The same, with an empty file in a node's directory by which it is found without the agent.</summary>
    public static void Add(IPAddress address, string directory)
    {
        Add(address);
        try
        {
            File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(FolderIn(directory)).FullName, $"{address}"), []);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // With a full disk the address is needed all the same.
        }
    }

    /// <summary>Adds or renews an address that the kernel removes by itself after some whole seconds.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Lease(IPAddress address, TimeSpan lifetime)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).AddPassive(LinkAddress.ForHost(Loopback, address), (uint)lifetime.TotalSeconds);
    }

    /// <exception cref="IOException">The kernel refused.</exception>
    public static void RemoveRecorded(string directory)
    {
        foreach (string path in Directory.Exists(FolderIn(directory)) ? Directory.GetFiles(FolderIn(directory)) : [])
        {
            if (IPText.TryParse(Path.GetFileName(path), out IPAddress? address))
            {
                Remove(address);
            }

            File.Delete(path);
        }
    }

    /// <summary>It may be gone already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Remove(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).Remove(LinkAddress.ForHost(Loopback, address));
    }

    private static string FolderIn(string directory) => Path.Combine(directory, "addresses");
}
