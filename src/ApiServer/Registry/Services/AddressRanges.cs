using Keelson.Objects.NetworkingV1;
using Keelson.Validation;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>The networks from which services get their addresses, as the cluster's ServiceCIDRs say.</summary>
internal sealed class AddressRanges
{
    /// <summary>The name of the ServiceCIDR that the API server makes from its options.</summary>
    public const string DefaultName = "kubernetes";

    /// <summary>
    /// In a larger network, addresses are only chosen from the beginning; the rest can be requested explicitly.
    /// </summary>
    private const int HostBitsMax = 30;

    private readonly List<NetworkRange> _ready;

    /// <param name="stored">All ServiceCIDRs.</param>
    /// <param name="configured">Decide the families while the default ServiceCIDR is missing.</param>
    public AddressRanges(IReadOnlyList<ServiceCIDR> stored, IReadOnlyList<string> configured)
    {
        ServiceCIDR? first = stored.FirstOrDefault(static cidr => cidr.Metadata.Name == DefaultName);
        IReadOnlyList<string> deciding = first?.Spec.Cidrs is { Count: > 0 } named ? named : configured;
        Families = [.. deciding.Select(ServiceClaims.FamilyOf)];
        _ready = [.. stored.Where(IsReady).OrderBy(cidr => cidr != first).SelectMany(RangesOf)];
    }

    /// <summary>The IP families of the cluster, the primary one first.</summary>
    public IReadOnlyList<string> Families { get; }

    /// <summary>The ranges of an IP family, beginning with the default ServiceCIDR's.</summary>
    public IEnumerable<NetworkRange> Of(string family) =>
        _ready.Where(range => ServiceClaims.FamilyOf(range.First) == family);

    /// <summary>False for the address of a network itself, and for its broadcast address in IPv4.</summary>
    public bool Contains(NetworkAddress address) => _ready.Exists(range =>
        range.Contains(address)
        && address != range.First
        && (address.IsVersion6 || range.Contains(address with { Value = address.Value + 1 })));

    /// <summary>Null if all are taken.</summary>
    public NetworkAddress? Choose(string family, IReadOnlySet<NetworkAddress> taken, int random) =>
        Of(family).Select(range => Choose(range, taken, random)).FirstOrDefault(static found => found is not null);

    /// <summary>The address at which pods expect the API server; null if there is no such range.</summary>
    public NetworkAddress? FirstOf(string family) =>
        Of(family).Where(static range => range.Length < range.First.Bits - 1)
            .Select(static range => (NetworkAddress?)At(range, 0)).FirstOrDefault();

    /// <summary>The usable addresses are counted from 0.</summary>
    private static NetworkAddress At(NetworkRange range, int index) =>
        range.First with { Value = range.First.Value + 1 + (uint)index };

    private static NetworkAddress? Choose(NetworkRange range, IReadOnlySet<NetworkAddress> taken, int random)
    {
        int size = 1 << Math.Min(range.First.Bits - range.Length, HostBitsMax);
        int count = Math.Max(0, size - (range.First.IsVersion6 ? 1 : 2));
        int? found = FreeNumbers.OfAddresses(count, size).Choose(random, index => taken.Contains(At(range, index)));
        return found is null ? null : At(range, found.Value);
    }

    /// <summary>
    /// A ServiceCIDR without the Ready condition counts as ready: there may be no controller to set it.
    /// </summary>
    private static bool IsReady(ServiceCIDR value) =>
        value.Metadata.DeletionTimestamp is null
        && value.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.Status is null or "True";

    private static IEnumerable<NetworkRange> RangesOf(ServiceCIDR value)
    {
        foreach (string text in value.Spec.Cidrs ?? [])
        {
            if (NetworkRange.TryParse(text, out NetworkRange range))
            {
                yield return range;
            }
        }
    }
}
