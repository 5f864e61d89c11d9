using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Services;

/// <summary>The canonical form of the subsets of Endpoints (kubernetes, pkg/api/v1/endpoints/util.go).</summary>
internal static class EndpointSubsets
{
    /// <summary>Ports that have the same addresses share a subset. The order depends on the content alone.</summary>
    public static IEnumerable<EndpointSubset> Repack(IEnumerable<EndpointSubset> subsets) => subsets
        .SelectMany(Flatten)
        .GroupBy(static entry => KeyOf(entry.Port))
        .OrderBy(static port => port.Key, StringComparer.Ordinal)
        // An address listed as both ready and not ready counts as not ready.
        .Select(static port => port.OrderBy(static entry => entry.Key, StringComparer.Ordinal)
            .ThenBy(static entry => entry.IsReady).DistinctBy(static entry => entry.Key).ToArray())
        .GroupBy(static port => string.Join(' ', port.Select(static entry => $"{entry.Key}/{entry.IsReady}")))
        .Select(static ports => new EndpointSubset
        {
            Addresses = [.. ports.First().Where(static entry => entry.IsReady).Select(static entry => entry.Address)],
            NotReadyAddresses =
                [.. ports.First().Where(static entry => !entry.IsReady).Select(static entry => entry.Address)],
            Ports = [.. ports.Select(static port => port[0].Port).OfType<EndpointPort>()],
        });

    private static IEnumerable<AddressOnPort> Flatten(EndpointSubset subset) =>
        from port in (subset.Ports ?? []).DefaultIfEmpty()
        from entry in (subset.Addresses ?? []).Select(address => new AddressOnPort(port, address, IsReady: true))
            .Concat((subset.NotReadyAddresses ?? [])
                .Select(address => new AddressOnPort(port, address, IsReady: false)))
        select entry;

    private static string KeyOf(EndpointPort? port) =>
        port is null ? "" : $"{port.Name}:{port.Port}/{port.Protocol}/{port.AppProtocol}";

    private sealed record AddressOnPort(EndpointPort? Port, EndpointAddress Address, bool IsReady)
    {
        /// <summary>Host network pods on one node share its address.</summary>
        public string Key { get; } = $"{Address.Ip} {Address.TargetRef?.Uid}";
    }
}
