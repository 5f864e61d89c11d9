using System.Net;
using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>
/// Decides which routes a cloud should have, and reports their state on the nodes (k8s.io/cloud-provider,
/// controllers/route).
/// </summary>
internal static class CloudRoutePlan
{
    private const string ConditionType = "NetworkUnavailable";

    public static CloudRoute[] RoutesOf(IEnumerable<Node> nodes) =>
    [
        .. from node in nodes.OrderBy(static node => node.Metadata.Name, StringComparer.Ordinal)
           from range in node.Spec.PodCIDRs ?? []
           let route = RouteOf(node, range)
           where route is not null
           select route,
    ];

    /// <param name="requested">The routes that were requested from the cloud.</param>
    /// <param name="errors">The routes that the cloud could not make.</param>
    public static Plan Of(
        IEnumerable<Node> nodes, IEnumerable<CloudRoute> requested, IReadOnlyDictionary<CloudRoute, string> errors,
        Moment now)
    {
        ILookup<string, CloudRoute> byNode = requested.ToLookup(static route => route.Node);
        return new Plan
        {
            Writes =
            [
                .. nodes.Where(node => byNode.Contains(node.Metadata.Name))
                    .Select(node =>
                        SetCondition(node, byNode[node.Metadata.Name].FirstOrDefault(errors.ContainsKey), errors, now))
                    .OfType<Write>(),
            ],
        };
    }

    private static CloudRoute? RouteOf(Node node, string range) =>
        !IPText.TryParseNetwork(range, out IPNetwork pods) ? null
        : (node.Status.Addresses ?? []).Where(static address => address.Type == "InternalIP")
            .Select(static nodeAddress => IPText.TryParse(nodeAddress.Address, out IPAddress? address) ? address : null)
            .Where(address => address?.AddressFamily == pods.BaseAddress.AddressFamily)
            .Select(address => new CloudRoute(node.Metadata.Name, pods, address!)).FirstOrDefault();

    private static Write.Patch? SetCondition(
        Node node, CloudRoute? failed, IReadOnlyDictionary<CloudRoute, string> errors, DateTimeOffset now)
    {
        (string status, string reason, string message) = failed is null
            ? ("False", "RouteCreated", "RouteController created a route")
            : ("True", "NoRouteCreated", "RouteController failed to create a route");
        if (node.Status.Conditions?.Find(static condition => condition.Type == ConditionType)?.Status == status)
        {
            return null;
        }

        string time = now.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";
        return new Write.Patch(node, $$"""
            {"status":{"conditions":[{"type":"{{ConditionType}}","status":"{{status}}","reason":"{{reason}}",
            "message":"{{message}}","lastTransitionTime":"{{time}}","lastHeartbeatTime":"{{time}}"}] } }
            """)
        {
            Subresource = "status",
            Done = failed is null ? null : PlannedEvent.Warning(
                node,
                "FailedToCreateRoute",
                $"Could not create route {failed.Pods} for node {failed.Node}: {errors[failed]}"),
        };
    }
}
