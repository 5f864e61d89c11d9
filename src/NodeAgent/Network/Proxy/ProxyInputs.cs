using System.Net;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Policies;
using Keelson.Network.Routes;
using Keelson.Network.Services;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.NetworkingV1;
using IPAddress = System.Net.IPAddress;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Follows the objects that a node's rules depend on, and hands those that changed to the plans.</summary>
internal sealed class ProxyInputs
{
    private readonly NodeNetworkOptions _options;
    private readonly SharedInformer<EndpointSlice>? _slices;
    private readonly ServiceSlices? _byService;
    private readonly SharedInformer<ServiceCIDR>? _serviceRanges;
    private readonly SharedInformer<Node> _nodes;
    private readonly SharedInformer<NetworkPolicy>? _policies;
    private readonly SandboxAddresses? _sandboxes;
    private readonly Lock _lock = new();
    private PolicyPods? _pods;
    private SharedInformer<Namespace>? _namespaces;
    private Changes _changes = new();
    private Waiter<bool> _changed = new();

    /// <param name="nodes">This node, and where it has the pod network all others.</param>
    public ProxyInputs(NodeNetworkOptions options, SharedInformer<Node> nodes)
    {
        _options = options;
        _nodes = nodes;
        Triggers = new PendingTriggers(options.Time.GetUtcNow());
        nodes.AddHandler(new FieldHandler<Node>(FieldsOf, _ => Wake()));
        options.OwnPods?.AddHandler(new ChangeHandler<Pod>(MarkHostPorts));
        options.LocalPods?.Changed += MarkLocal;
        if (options.HasServices)
        {
            _slices = options.Informers.For<EndpointSlice>();
            _byService = new ServiceSlices(_slices);
            _slices.AddHandler(
                new ChangeHandler<EndpointSlice>(slice => Mark(all => all.Services.Add(ServiceSlices.KeyOf(slice)))));
            _slices.AddHandler(Triggers);
            options.Services.AddHandler(
                new ChangeHandler<Service>(service => Mark(all => all.Services.Add(ObjectKey.Of(service)))));
            options.Detour?.Changed += () => Mark(static all => all.Services.Add(ApiDetour.Service));
            _serviceRanges = options.Informers.For<ServiceCIDR>();
            _serviceRanges.AddHandler(new ChangeHandler<ServiceCIDR>(_ => Wake()));
        }

        if (options.HasPolicies)
        {
            _policies = options.Informers.For<NetworkPolicy>();
            _policies.AddHandler(new ChangeHandler<NetworkPolicy>(_ => MarkPolicies()));
            _sandboxes = options.OwnPods is { } own ? new SandboxAddresses(own.Lister) : null;
        }
    }

    /// <summary>The kernel takes the rules of <see cref="DnsFailover"/>. Set before the first plan.</summary>
    public bool HasDnsFailover { get; set; }

    /// <summary>Returns the settings of the node's VXLAN links, or null if it makes none.</summary>
    public Func<RouteSettings?> FindVxlan { get; init; } = static () => null;

    public PendingTriggers Triggers { get; }

    /// <summary>Null if the API server does not have the node.</summary>
    public Node? OwnNode => _nodes.Lister.Find("", _options.NodeName);

    /// <summary>
    /// Rules from a partly filled cache would remove services, or allow traffic that policies forbid. ServiceCIDRs are
    /// not awaited: services work without them, and an older API server does not serve them to nodes.
    /// </summary>
    public async Task WaitForSyncAsync(CancellationToken cancellation)
    {
        foreach (IInformer? informer in (IInformer?[])[_nodes, _options.OwnPods, _options.Services, _slices, _policies])
        {
            if (informer is not null)
            {
                await informer.WaitForSyncAsync(cancellation);
            }
        }
    }

    /// <summary>Returns when something has changed since the last <see cref="Plan"/>, or after the time.</summary>
    public Task WaitAsync(TimeSpan timeout, CancellationToken cancellation) =>
        Volatile.Read(ref _changed).WaitAsync(otherwise: false, timeout, _options.Time, cancellation);

    /// <summary>Takes a sandbox's addresses. If a policy selects its pod, waits until the rules have them.</summary>
    public async Task IsolateAsync(Pod pod, IReadOnlyList<string> addresses, CancellationToken cancellation)
    {
        if (_policies is null || _sandboxes is null || addresses.Count == 0)
        {
            return;
        }

        Task written = _sandboxes.Assign(pod, addresses);
        await ((IInformer)_policies).WaitForSyncAsync(cancellation);
        IReadOnlyList<NetworkPolicy> policies = _policies.Lister.List();
        if (policies.Count > 0 && !written.IsCompleted)
        {
            MarkPolicies();
            bool isIsolated = policies.Any(policy => PolicyPlan.Selects(policy, pod));
            if (isIsolated)
            {
                await written.WaitAsync(cancellation);
            }
        }
    }

    /// <summary>The first TCP port of a Service; null unless it has backends, and all are in the pod network.</summary>
    public PodService? FindPodService(ObjectKey key, IPFamily family)
    {
        Service? service = _options.Services.Lister.Find(key.Namespace, key.Name);
        Forwarding? port = ServicePlan.Of(service, _byService?.Of(key) ?? [], new ProxyNode(_options.NodeName, family))
            .Forwardings.FirstOrDefault(
                static each => each is { Kind: DestinationKind.ClusterIP, Destination.Protocol: "tcp" });
        IPEndPoint[] backends = [.. port?.Backends.Select(static backend => backend.Address) ?? []];
        bool IsOfPod(IPEndPoint backend) =>
            _nodes.Lister.List().SelectMany(RangesOf).Any(range => range.Contains(backend.Address));

        return backends.Length > 0 && Array.TrueForAll(backends, IsOfPod)
            ? new PodService(new IPEndPoint(port!.Destination.Address!, port.Destination.Port), backends)
            : null;
    }

    /// <summary>The kernel has the rules of the last <see cref="Plan"/>.</summary>
    public void MarkWritten() => _sandboxes?.MarkWritten();

    /// <summary>Ends the wait; the next plan reads the address ranges again.</summary>
    public void Wake() => Mark(static all => all.HasRanges = true);

    /// <summary>Brings the rules up to date.</summary>
    /// <param name="hasPodNetwork">Our plugin gives pods their interfaces.</param>
    /// <param name="plansAll">Not only what has changed.</param>
    public void Plan(IReadOnlyList<FamilyRules> tables, bool hasPodNetwork, bool plansAll)
    {
        Changes changes;
        lock (_lock)
        {
            (changes, _changes, _changed) = (_changes, new Changes(), new Waiter<bool>());
        }

        if (plansAll)
        {
            changes.Services.UnionWith(_slices is null ? [] : _options.Services.Lister.List().Select(ObjectKey.Of));
            changes.Pods.UnionWith(_options.OwnPods?.Lister.List().Where(HasHostPorts).Select(ObjectKey.Of) ?? []);
        }

        PodNetworks? ranges = plansAll || changes.HasRanges ? ReadRanges(hasPodNetwork) : null;
        IPAddress[] nodes = ranges is null ? [] : [.. _nodes.Lister.List().SelectMany(Addresses.OfNode)];
        PolicyInputs? policies = plansAll || changes.HasPolicies ? ReadPolicies() : null;
        foreach (FamilyRules rules in tables)
        {
            PlanPorts(rules, changes, hasPodNetwork);
            if (ranges is not null)
            {
                rules.SetPodRanges(ranges);
                rules.SetServiceRanges(ReadServiceRanges(), nodes);
                rules.SetVxlan(FindVxlan(), nodes);
                rules.SetDnsPeers(
                    hasPodNetwork && HasDnsFailover ? DnsPeers.Of(rules.Node, _nodes.Lister.List()) : null);
            }

            if (policies is not null)
            {
                rules.SetPolicies(policies);
            }
        }
    }

    /// <summary>The pods of all nodes take much memory, and are not read before there is a policy.</summary>
    public async Task FollowPeersAsync(CancellationToken cancellation)
    {
        if (_pods is not null || _policies?.Lister.List() is not { Count: > 0 })
        {
            return;
        }

        SharedInformer<Pod> pods = _options.Informers.For<Pod>();
        _pods = new PolicyPods(_options.NodeName, pods, MarkPolicies);
        _namespaces = _options.Informers.For<Namespace>();
        pods.AddHandler(_pods);
        _namespaces.AddHandler(new ChangeHandler<Namespace>(_ => MarkPolicies()));
        _options.Informers.Start();
        await ((IInformer)pods).WaitForSyncAsync(cancellation);
        await ((IInformer)_namespaces).WaitForSyncAsync(cancellation);
    }

    private static bool HasHostPorts(Pod pod) => PodAddresses.PortsOf(pod).Any(static port => port.HostPort > 0);

    private static IEnumerable<IPNetwork> RangesOf(Node? node) => Addresses.ParseNetworks(node?.Spec.PodCIDRs);

    /// <summary>The fields that matter here; heartbeats change none of them.</summary>
    private IEnumerable<object?> FieldsOf(Node node) =>
    [
        .. node.Spec.PodCIDRs ?? [], .. Addresses.OfNode(node), NodeStates.IsReady(node), RoutedNode.IsSimulated(node),
        node.Spec.Unschedulable, .. node.Metadata.Name == _options.NodeName ? OwnFieldsOf(node) : [],
    ];

    private static IEnumerable<object?> OwnFieldsOf(Node node) =>
    [
        node.Metadata.DeletionTimestamp, .. node.Metadata.Labels ?? [],
        .. node.Spec.Taints?.Select(static taint => taint.Key) ?? [],
    ];

    private void PlanPorts(FamilyRules rules, Changes changes, bool hasPodNetwork)
    {
        foreach (ObjectKey key in changes.Services)
        {
            Service? service = _options.Services.Lister.Find(key.Namespace, key.Name);
            IReadOnlyList<EndpointSlice> slices = _byService!.Of(key);
            if (service is not null && _options.LocalPods is { } local)
            {
                slices = local.Correct(service, slices);
            }

            if (key == ApiDetour.Service && _options.Detour is { } detour)
            {
                slices = detour.Replace(slices);
            }

            rules.SetService(key.Namespace, key.Name, service, slices);
        }

        // Other plugins open host ports themselves.
        foreach ((string ns, string name) in hasPodNetwork ? changes.Pods : [])
        {
            Pod? pod = _options.OwnPods!.Lister.Find(ns, name);
            rules.SetHostPorts(ns, name, pod is null ? null : _options.LocalPods?.Correct(pod) ?? pod);
        }
    }

    private PodNetworks ReadRanges(bool hasPodNetwork) =>
        new([.. RangesOf(OwnNode)], hasPodNetwork ? [.. _nodes.Lister.List().SelectMany(RangesOf)] : null);

    private IEnumerable<IPNetwork> ReadServiceRanges() =>
        Addresses.ParseNetworks(_serviceRanges?.Lister.List().SelectMany(static cidr => cidr.Spec.Cidrs ?? []));

    private PolicyInputs? ReadPolicies()
    {
        IReadOnlyList<NetworkPolicy> policies = _policies?.Lister.List() ?? [];
        if (policies.Count == 0)
        {
            // Releases pods that wait for a policy that has been deleted.
            _sandboxes?.TakeForPlan();
            return new PolicyInputs([], [], []);
        }

        if (_pods is null)
        {
            // The first policy has just appeared.
            MarkPolicies();
            return null;
        }

        // A sandbox that an earlier agent has made while the node was offline is known only from its worker.
        IEnumerable<Pod> sandboxes = (_sandboxes?.TakeForPlan() ?? [])
            .UnionBy(_options.LocalPods?.ListConnected() ?? [], static pod => pod.Metadata.Uid);
        return _pods.Read(_policies!.Lister, _namespaces!.Lister.List(), [.. sandboxes]);
    }

    /// <param name="pod">Null if all Services are concerned.</param>
    private void MarkLocal(Pod? pod)
    {
        ILister<Service> services = _options.Services.Lister;
        IEnumerable<Service> concerned =
            _slices is null ? [] : pod is null ? services.List() : services.List(pod.Metadata.Namespace);
        Mark(all => all.Services.UnionWith(concerned.Select(ObjectKey.Of)));
        if (pod is not null)
        {
            MarkHostPorts(pod);
            MarkPolicies();
        }
    }

    private void MarkHostPorts(Pod pod)
    {
        if (pod.Spec.NodeName == _options.NodeName && HasHostPorts(pod))
        {
            Mark(all => all.Pods.Add(ObjectKey.Of(pod)));
        }
    }

    private void MarkPolicies() => Mark(static all => all.HasPolicies = true);

    private void Mark(Action<Changes> change)
    {
        lock (_lock)
        {
            change(_changes);
            _changed.TrySetResult(true);
        }
    }

    /// <summary>Pending changes; bounded by the number of objects that have existed since the last plan.</summary>
    private sealed class Changes
    {
        public HashSet<ObjectKey> Services { get; } = [];

        public HashSet<ObjectKey> Pods { get; } = [];

        public bool HasRanges { get; set; }

        public bool HasPolicies { get; set; }
    }
}
