using Keelson.Controllers.Pods;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using EndpointPort = Keelson.Objects.DiscoveryV1.EndpointPort;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>A pod as a destination of requests.</summary>
/// <param name="Endpoint">The target's address and state.</param>
/// <param name="Ports">Pods of one service may have different ones.</param>
internal sealed record Target(Endpoint Endpoint, List<EndpointPort> Ports)
{
    /// <summary>Null if the pod has no address of the family, or if its node is gone.</summary>
    public static Target? Of(Service service, Pod pod, string family, Func<string, Node?> nodeOf)
    {
        Node? node = nodeOf(pod.Spec.NodeName);
        string[] addresses =
        [
            .. AddressesOf(pod).Select(NetworkAddress.Canonicalize).Where(ip => ip.Contains(':') == (family == "IPv6")),
        ];
        List<EndpointPort> ports =
        [
            .. (service.Spec.Ports ?? []).Select(port => PortOf(port, pod)).OfType<EndpointPort>(),
        ];
        return addresses.Length == 0 || (node is null && !service.Spec.PublishNotReadyAddresses)
            ? null
            : new Target(Describe(service, pod, addresses, node), ports);
    }

    private static IEnumerable<string> AddressesOf(Pod pod) =>
        pod.Status.PodIPs is { Count: > 0 } all ? all.Select(static ip => ip.Ip) : [pod.Status.PodIP];

    private static EndpointPort? PortOf(ServicePort port, Pod pod) =>
        ServicePorts.Find(port, pod) is not { } number ? null : new EndpointPort
        {
            Name = port.Name,
            Port = number,
            Protocol = port.Protocol,
            AppProtocol = port.AppProtocol,
        };

    private static Endpoint Describe(Service service, Pod pod, string[] addresses, Node? node)
    {
        bool isServing = PodStates.IsReady(pod);
        bool isTerminating = pod.Metadata.DeletionTimestamp is not null;
        bool isReady = service.Spec.PublishNotReadyAddresses || (isServing && !isTerminating);
        string hostname = ServicePorts.HostnameOf(pod, service);
        string? zone = node?.Metadata.Labels?.GetValueOrDefault(WellKnown.ZoneLabel);
        string? name = pod.Spec.NodeName.Length > 0 ? pod.Spec.NodeName : null;
        return new Endpoint
        {
            Addresses = [.. addresses],
            Conditions = new EndpointConditions
            {
                Ready = isReady,
                Serving = isServing,
                Terminating = isTerminating,
            },
            Hostname = hostname.Length > 0 ? hostname : null,
            NodeName = name,
            Zone = zone,
            TargetRef = ServicePorts.ReferenceTo(pod),
            Hints = isReady ? TrafficHints.Of(service, zone, name) : null,
        };
    }
}
