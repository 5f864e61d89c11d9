using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>
/// Asks proxies to prefer endpoints that are near, as <c>spec.trafficDistribution</c> of the service wants (kubernetes,
/// staging/src/k8s.io/endpointslice/trafficdist/trafficdist.go).
/// </summary>
internal static class TrafficHints
{
    private const string SameNode = "PreferSameNode";

    /// <summary>An older way to ask for hints, which turns off this one. The first that is there counts.</summary>
    private static readonly string[] ModeAnnotations =
        [WellKnown.TopologyHintsAnnotation, WellKnown.TopologyModeAnnotation];

    /// <summary>Null if requests may go anywhere.</summary>
    /// <param name="service">Has the traffic distribution setting.</param>
    /// <param name="zone">The zone of the endpoint; null if nobody knows.</param>
    /// <param name="node">The node of the endpoint; null if nobody knows.</param>
    public static EndpointHints? Of(Service service, string? zone, string? node)
    {
        bool isWanted = service.Spec.TrafficDistribution is "PreferClose" or "PreferSameZone" or SameNode
            && !HasOldMode(service);
        string? nearNode = service.Spec.TrafficDistribution == SameNode ? node : null;
        return !isWanted || (zone is null && nearNode is null) ? null : new EndpointHints
        {
            ForZones = zone is null ? null : [new ForZone { Name = zone }],
            ForNodes = nearNode is null ? null : [new ForNode { Name = nearNode }],
        };
    }

    private static bool HasOldMode(Service service) =>
        ModeAnnotations.Select(name => service.Metadata.Annotations?.GetValueOrDefault(name))
            .FirstOrDefault(static value => value is not null) is "Auto" or "auto";
}
