using Keelson.Network.Rules;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Services;

/// <summary>What a node does for a service (kubernetes, pkg/proxy/nftables/proxier.go: syncProxyRules).</summary>
internal sealed class ServicePlan
{
    /// <summary>A service with this label is left to the proxy that it names.</summary>
    private const string OtherProxyLabel = "service.kubernetes.io/service-proxy-name";

    private const string Local = "Local";
    private const int DefaultAffinitySeconds = 10800;

    private readonly Service _service;
    private readonly ProxyNode _node;
    private readonly IPAddress _address;
    private readonly string _name;
    private readonly List<Forwarding> _forwardings = [];
    private readonly List<Relay> _relays = [];
    private readonly HashSet<IPAddress> _readyOnNode = [];

    private ServicePlan(Service service, ProxyNode node, IPAddress address)
    {
        _service = service;
        _node = node;
        _address = address;
        _name = $"{service.Metadata.Namespace}/{service.Metadata.Name}";
    }

    private ServiceSpec Spec => _service.Spec;

    private int AffinitySeconds => Spec.SessionAffinity != "ClientIP" ? 0
        : Spec.SessionAffinityConfig?.ClientIP?.TimeoutSeconds is > 0 and int seconds ? seconds
        : DefaultAffinitySeconds;

    /// <param name="service">Null if there is none.</param>
    /// <param name="slices">The service's EndpointSlices.</param>
    public static ProxyPlan Of(Service? service, IReadOnlyList<EndpointSlice> slices, ProxyNode node)
    {
        if (service is null || service.Metadata.Labels?.ContainsKey(OtherProxyLabel) == true
            || Addresses.ParseAll(service.Spec.ClusterIPs ?? [service.Spec.ClusterIP])
                .FirstOrDefault(address => address.Family == node.Family) is not { } address)
        {
            return ProxyPlan.Nothing;
        }

        var plan = new ServicePlan(service, node, address);
        foreach (ServicePort port in service.Spec.Ports ?? [])
        {
            if (NftKeywords.ProtocolOf(port.Protocol) is { } protocol && NftKeywords.IsPort(port.Port))
            {
                plan.AddPort(port, protocol, new PortEndpoints(plan.FindEndpoints(port, slices), node));
            }
        }

        return new ProxyPlan([.. plan._forwardings], [.. plan._relays])
        {
            HealthCheckPort = !NftKeywords.IsPort(service.Spec.HealthCheckNodePort) ? null : new HealthCheckPort(
                service.Spec.HealthCheckNodePort,
                service.Metadata.Namespace,
                service.Metadata.Name,
                plan._readyOnNode.Count),
        };
    }

    private IEnumerable<(IPEndPoint, Endpoint)> FindEndpoints(ServicePort port, IReadOnlyList<EndpointSlice> slices) =>
        from slice in slices
        where slice.AddressType != "FQDN"
        from target in slice.Ports ?? []
        where (target.Name ?? "") == port.Name && NftKeywords.IsPort(target.Port)
            && NftKeywords.ProtocolOf(target.Protocol) == NftKeywords.ProtocolOf(port.Protocol)
        from endpoint in slice.Endpoints ?? []
        from address in Addresses.ParseAll(endpoint.Addresses?.Take(1))
        let reached = Reach(new IPEndPoint(address, target.Port!.Value))
        where reached is not null
        select (reached, endpoint);

    /// <summary>
    /// An API server that listens on loopback is reached through a relay at its service's address. No other service
    /// leads to the node's loopback.
    /// </summary>
    private IPEndPoint? Reach(IPEndPoint endpoint)
    {
        if (!IPAddress.IsLoopback(endpoint.Address))
        {
            return endpoint.Address.Family == _node.Family ? endpoint : null;
        }

        if (_name != "default/kubernetes")
        {
            return null;
        }

        _relays.Add(new Relay(new IPEndPoint(_address, endpoint.Port), endpoint));
        return _relays[^1].Listen;
    }

    private void AddPort(ServicePort port, string protocol, PortEndpoints endpoints)
    {
        _readyOnNode.UnionWith(endpoints.ReadyOnNode);
        IReadOnlyList<ServiceBackend> inCluster = endpoints.InCluster();
        var inner = new Forwarding(new Destination(_address, protocol, port.Port), DestinationKind.ClusterIP, _name)
        {
            Backends = Spec.InternalTrafficPolicy == Local ? endpoints.OnNode() : inCluster,
            IsServedElsewhere = endpoints.HasAny,
            Serving = protocol == "udp" ? [.. endpoints.Serving] : [],
            AffinitySeconds = AffinitySeconds,
        };
        // An in-cluster DNS service takes over the node's DNS address, but only once it has backends.
        if (inner.Backends.Count > 0 || !_address.Equals(_node.NameServer))
        {
            _forwardings.Add(inner);
        }

        Forwarding outer = inner with
        {
            Backends = inCluster,
            ForOutside = Spec.ExternalTrafficPolicy == Local ? endpoints.OnNode() : null,
        };
        AddAddresses(outer with { Kind = DestinationKind.ExternalIP }, Spec.ExternalIPs);
        AddAddresses(outer with { Kind = DestinationKind.LoadBalancer, Sources = FindSources() }, FindBalancers());
        if (NftKeywords.IsPort(port.NodePort))
        {
            var destination = new Destination(null, protocol, port.NodePort);
            _forwardings.Add(outer with { Kind = DestinationKind.NodePort, Destination = destination });
            if (protocol == "tcp" && inner.Backends.Count > 0)
            {
                _relays.Add(new Relay(new(_node.Loopback, port.NodePort), new(_address, port.Port)));
            }
        }
    }

    private void AddAddresses(Forwarding common, IEnumerable<string>? addresses) => _forwardings.AddRange(
        from address in Addresses.ParseAll(addresses).Distinct()
        where address.Family == _node.Family && !IPAddress.IsLoopback(address) && !address.Equals(_node.NameServer)
        select common with { Destination = common.Destination with { Address = address } });

    /// <summary>A load balancer with ipMode Proxy must also get the traffic of in-cluster clients.</summary>
    private IEnumerable<string> FindBalancers() =>
        from ingress in _service.Status.LoadBalancer.Ingress ?? []
        where Spec.Type == "LoadBalancer" && ingress.IpMode != "Proxy"
        select ingress.Ip;

    /// <summary>If all source ranges are of the other family, no client of this family is allowed.</summary>
    private IPNetwork[]? FindSources() => Spec.LoadBalancerSourceRanges is { Count: > 0 } ranges
        ? [.. Addresses.ParseNetworks(ranges).Where(network => network.BaseAddress.Family == _node.Family)]
        : null;
}
