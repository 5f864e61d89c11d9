using Keelson.Client;
using Keelson.Controllers.Cloud;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// A cloud whose calls sometimes fail after taking effect. Services with load balancers come and go: none may disappear
/// before its balancer, and in the end the cloud must have exactly the balancers and routes that the cluster needs.
/// </summary>
internal sealed class CloudScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "dock";
    private const int Services = 6;

    private readonly SortedDictionary<string, int> _balancers = new(StringComparer.Ordinal);
    private IReadOnlyList<CloudRoute> _routes = [];
    private bool _isFlaky = true;

    public ICloudProvider Connect(SimulatedProcess caller) => new Connection(this, caller);

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = { Name = NamespaceName } });
        for (int number = 0; number < Services; number++)
        {
            var pier = new Node { Metadata = { Name = $"pier-{number / 2}" } };
            pier.Spec.Taints = [new() { Key = CloudNames.Uninitialized, Effect = "NoSchedule" }];
            await (number % 2 == 0 ? user.Client.CreateAsync(pier)
                : number == 3 ? user.Client.DeleteAsync(pier)
                : Task.CompletedTask);
            var service = new Service { Metadata = ClusterUser.Meta(NamespaceName, $"s{number}") };
            (service.Spec.Type, service.Spec.Ports) = ("LoadBalancer", [new() { Port = 80 }]);
            await user.Client.CreateAsync(service);
            await user.PauseAsync(50);
            if (number % 3 == 1)
            {
                await user.Client.DeleteAsync<Service>(NamespaceName, service.Metadata.Name);
            }
            else if (number % 3 == 2)
            {
                await user.Client.PatchAsync(service, """{"spec":{"type":"NodePort"}}"""u8.ToArray(), PatchType.Merge);
            }
        }

        _isFlaky = false;
    }

    public void Observe(ObjectChange change)
    {
        if (change.IsDelete && change.Key.Split("/registry/services/specs/dock/") is ["", var name])
        {
            verdict.Require(!_balancers.ContainsKey(name), $"{name} has gone, and its balancer is still there");
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        IReadOnlyList<Node> nodes = (await user.Client.ListAsync<Node>()).Items;
        List<Service> all = [.. (await user.Client.ListAsync<Service>(NamespaceName)).Items];
        string services = string.Join(' ', all.Select(static service =>
            $"{service.Metadata.Name}:{service.Status.LoadBalancer.Ingress?.Count ?? 0}:"
                + $"{service.Metadata.Finalizers?.Count ?? 0}"));
        string balancers = string.Join(' ', _balancers.Select(static pair => $"{pair.Key}:{pair.Value}"));
        string routes = string.Join(' ', _routes.Select(static route => $"{route.Node}:{route.Pods}").Order());
        return services != "s0:1:1 s2:0:0 s3:1:1 s5:0:0" ? $"services, their addresses and finalizers are {services}"
            : balancers != $"s0:{nodes.Count} s3:{nodes.Count}" ? $"balancers and their nodes are {balancers}"
            : routes != $"pier-0:{nodes[0].Spec.PodCIDR} pier-2:{nodes[1].Spec.PodCIDR}" ? $"the routes are {routes}"
            : null;
    }

    /// <summary>For the next call: how long its response takes, and whether that is lost.</summary>
    private (TimeSpan Delay, bool IsLost) DrawOutcome() =>
        (TimeSpan.FromSeconds(user.Random.Below(3)), _isFlaky && user.Random.Below(4) == 0);

    private sealed class Connection(CloudScenario cloud, SimulatedProcess caller)
        : ICloudProvider, ICloudRoutes, ICloudBalancers
    {
        private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(5);

        public ICloudRoutes Routes => this;

        public ICloudBalancers Balancers => this;

        /// <summary>
        /// The "pier" nodes have no agent. They get their own zone, so that their missing heartbeats slow no eviction.
        /// </summary>
        public async Task<CloudMachine?> FindMachineAsync(Node node, CancellationToken cancellation)
        {
            await CallAsync(static () => { }, cancellation);
            NodeAddress address = new() { Type = "InternalIP", Address = $"10.0.0.{node.Metadata.Name[^1]}" };
            return node.Metadata.Name[0] == 'p'
                ? new("test://pier") { Zone = "z", Addresses = [address] }
                : new("test://simulated");
        }

        public async Task<IReadOnlyDictionary<CloudRoute, string>> SetAsync(
            IReadOnlyList<CloudRoute> routes, CancellationToken cancellation)
        {
            await CallAsync(() => cloud._routes = routes, cancellation);
            return new Dictionary<CloudRoute, string>();
        }

        public async Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(
            Service service, IReadOnlyList<Node> nodes, CancellationToken cancellation)
        {
            await CallAsync(() => cloud._balancers[service.Metadata.Name] = nodes.Count, cancellation);
            return [new() { Hostname = $"{service.Metadata.Name}.example" }];
        }

        public Task DeleteAsync(Service service, CancellationToken cancellation) =>
            CallAsync(() => cloud._balancers.Remove(service.Metadata.Name), cancellation);

        /// <summary>
        /// A cloud cannot fence an old leader. So the model assumes that a paused program notices the end of its term
        /// before its call goes out.
        /// </summary>
        private async Task CallAsync(Action effect, CancellationToken cancellation)
        {
            await Task.Delay(Latency, caller.Time, cancellation);
            long began;
            do
            {
                // A pause may also begin during this wait, and the program then needs another to notice it.
                began = caller.Time.GetTimestamp();
                TimeSpan wait = caller.Death.IsCompleted ? Timeout.InfiniteTimeSpan : Latency;
                await Task.Delay(wait, caller.Time, cancellation);
            }
            while (caller.Time.GetElapsedTime(began) > TimeSpan.FromSeconds(1));

            effect();
            (TimeSpan delay, bool isLost) = cloud.DrawOutcome();
            await Task.Delay(delay, caller.Time, cancellation);
            if (isLost)
            {
                throw new IOException("the cloud's answer was lost");
            }
        }
    }
}
