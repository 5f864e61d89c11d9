using System.Net;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Addresses on <c>lo</c> at which the machine answers, and which its other traffic does not use.</summary>
internal static class LocalAddresses
{
    /// <summary>The index of <c>lo</c> in every network namespace.</summary>
    public const int Loopback = 1;

    /// <summary>The address may be there already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Add(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).AddPassive(LinkAddress.ForHost(Loopback, address));
    }

    /// <summary>
    /// Adds the address and records it as an empty file in a node's directory, without which the address is never
    /// removed. An address that is there already and is not passive is another program's, and is used as it is.
    /// </summary>
    public static void Add(IPAddress address, string directory)
    {
        if (IsForeign(address))
        {
            return;
        }

        Add(address);
        try
        {
            Directory.CreateDirectory(FolderIn(directory));
            File.WriteAllBytes(RecordOf(address, directory), []);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The node needs the address even if a full disk leaves no room for its record.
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
                RemoveRecorded(address, directory);
            }
        }
    }

    /// <summary>Does nothing unless the node has added the address.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void RemoveRecorded(IPAddress address, string directory)
    {
        if (File.Exists(RecordOf(address, directory)))
        {
            if (!IsForeign(address))
            {
                Remove(address);
            }

            File.Delete(RecordOf(address, directory));
        }
    }

    /// <summary>The address may be gone already.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Remove(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        new AddressTable(socket).Remove(LinkAddress.ForHost(Loopback, address));
    }

    private static bool IsForeign(IPAddress address)
    {
        using var socket = NetlinkSocket.ForRouting();
        return new AddressTable(socket).ListActive().Contains(LinkAddress.ForHost(Loopback, address));
    }

    private static string RecordOf(IPAddress address, string directory) =>
        Path.Combine(FolderIn(directory), $"{address}");

    private static string FolderIn(string directory) => Path.Combine(directory, "addresses");
}
