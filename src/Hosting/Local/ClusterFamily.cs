using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Local;

/// <summary>
/// Keeps a first master's address and its cluster's ranges in one IP family. Otherwise no pod would reach the Service
/// kubernetes, whose endpoints are the masters.
/// </summary>
internal static class ClusterFamily
{
    private static readonly FlagSet IPv4Ranges =
    [
        new(FlagNames.PodRanges, ClusterRanges.DefaultPods),
        new(FlagNames.ServiceRanges, ClusterRanges.DefaultServices),
    ];

    private static readonly FlagSet IPv6Ranges =
        [new(FlagNames.PodRanges, "fd00:10:244::/56"), new(FlagNames.ServiceRanges, "fd00:10:96::/112")];

    /// <summary>Where a master looks for its default address. It stays in the family that others know it in.</summary>
    public static IReadOnlyList<AddressFamily> Of(string directory, IPNetwork services)
    {
        if (IPText.TryParse(MachineFile.Find(directory)?.Address, out IPAddress? known) && !IPAddress.IsLoopback(known))
        {
            return [known.AddressFamily];
        }

        return [.. new[] { services.BaseAddress.AddressFamily, AddressFamily.InterNetwork }.Distinct()];
    }

    /// <summary>The flags that keep a restored cluster from taking the ranges of a new one on this machine.</summary>
    public static string[] KeepRanges(IEnumerable<string> ofBackup) =>
        AddressChoice.FindDefault().Contains(':') ? IPv4Ranges.Without(FlagSet.Parse(ofBackup)).ToWords() : [];

    /// <summary>The flags to add for a cluster that begins, or began, at an IPv6 address without them.</summary>
    /// <param name="address">The advertised address, or else the one that is listened on.</param>
    public static FlagSet FindRanges(string directory, FlagSet given, IPAddress address)
    {
        FlagSet missing = IPv6Ranges.Without(given);
        IReadOnlyList<string>? last = MachineLife.In(directory).Read().LastFlags;
        if (last is not null || File.Exists(Path.Combine(directory, "admin.kubeconfig")))
        {
            var earlier = FlagSet.Parse(last ?? []);
            return missing.Where(flag => earlier.Find(flag.Name) == flag.Value);
        }

        IPAddress own = address.IsWildcard() ? IPText.Parse(AddressChoice.FindDefault()) : address;
        bool wantsIPv4 = IPv6Ranges.Any(flag => ClusterRanges.Parse(given.Find(flag.Name) ?? "")
            is [{ BaseAddress.AddressFamily: AddressFamily.InterNetwork }, ..]);
        // An external store may hold a cluster already.
        return own.AddressFamily == AddressFamily.InterNetwork || IPAddress.IsLoopback(own) || wantsIPv4
            || given.Has(FlagNames.StoreUrls) ? [] : missing;
    }
}
