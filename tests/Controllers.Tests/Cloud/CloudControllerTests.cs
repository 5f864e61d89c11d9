using System.Collections.Concurrent;
using System.Net;
using Keelson.Controllers.Cloud;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Cloud;

/// <summary>
/// Goal: a cloud's routes and balancers follow the cluster, through a real API server and the usual roles.
/// </summary>
public sealed class CloudControllerTests : ICloudProvider, ICloudRoutes, ICloudBalancers
{
    private readonly ConcurrentDictionary<string, string> _balancers = [];
    private volatile IReadOnlyList<CloudRoute> _routes = [];
    private TestCluster _cluster = null!;

    ICloudRoutes ICloudProvider.Routes => this;

    ICloudBalancers ICloudProvider.Balancers => this;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await TestCluster.StartAsync(cloud: this);

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [TestCase("reached", "False")]
    [TestCase("unreachable", "True")]
    public async Task Node_GetsARouteToItsAddressInTheCloud_AndIsToldOfIt(string name, string unavailable)
    {
        Node node = await AddNodeAsync(name);
        await TestCluster.UntilAsync("the condition", async () =>
            (node = await _cluster.Client.GetAsync<Node>("", name)).Status.Conditions
                ?.Exists(condition => condition.Type == "NetworkUnavailable" && condition.Status == unavailable)
                == true);
        Assert.That(
            _routes, Has.Member(new CloudRoute(name, IPNetwork.Parse(node.Spec.PodCIDR), IPAddress.Parse("10.0.0.9"))));

        await _cluster.Client.DeleteAsync(node);

        await TestCluster.UntilAsync("no route", () => Task.FromResult(_routes.All(route => route.Node != name)));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Balancer_FollowsTheNodes_AndGoesBeforeItsService(bool isDeleted)
    {
        string name = isDeleted ? "deleted" : "changed";
        Service service = await AddServiceAsync(name);
        await TestCluster.UntilAsync("the name in the status", async () =>
            (service = await _cluster.Client.GetAsync<Service>("dock", name)).Status.LoadBalancer.Ingress is [var one]
            && one.Hostname == $"{name}.example");
        await AddNodeAsync($"of-{name}");
        await TestCluster.UntilAsync(
            "the new node", () => Task.FromResult(_balancers[name].Contains($"of-{name}", StringComparison.Ordinal)));

        service.Spec.Type = "NodePort";
        await (isDeleted ? _cluster.Client.DeleteAsync(service) : _cluster.Client.UpdateAsync(service));

        await TestCluster.UntilAsync("its end", async () =>
            await _cluster.Client.FindAsync<Service>("dock", name) is var left
            && (isDeleted ? left is null : left!.Metadata.Finalizers is null or []));
        Assert.That(_balancers, Does.Not.ContainKey(name));
    }

    [Test]
    public async Task Balancer_ThatTheCloudRefuses_IsAnEvent()
    {
        await AddServiceAsync("refused");
        await TestCluster.UntilAsync("the event", async () => (await _cluster.Client.ListAsync<Event>("dock")).Items
            .Any(static item => item.Message == "Error syncing load balancer: no more balancers"));
    }

    Task<CloudMachine?> ICloudProvider.FindMachineAsync(Node node, CancellationToken cancellation) =>
        Task.FromResult<CloudMachine?>(
            new($"test://{node.Metadata.Name}") { Addresses = [new() { Type = "InternalIP", Address = "10.0.0.9" }] });

    Task<IReadOnlyDictionary<CloudRoute, string>> ICloudRoutes.SetAsync(
        IReadOnlyList<CloudRoute> routes, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyDictionary<CloudRoute, string>>(
            (_routes = routes).Where(static route => route.Node == "unreachable").ToDictionary(
                static route => route, static _ => "no"));

    Task<IReadOnlyList<LoadBalancerIngress>> ICloudBalancers.EnsureAsync(
        Service service, IReadOnlyList<Node> nodes, CancellationToken cancellation)
    {
        string name = service.Metadata.Name;
        _balancers[name] = name == "refused" ? throw new IOException("no more balancers")
            : string.Join(' ', nodes.Select(static node => node.Metadata.Name));
        return Task.FromResult<IReadOnlyList<LoadBalancerIngress>>([new() { Hostname = $"{name}.example" }]);
    }

    Task ICloudBalancers.DeleteAsync(Service service, CancellationToken cancellation) =>
        Task.FromResult(_balancers.TryRemove(service.Metadata.Name, out _));

    private Task<Node> AddNodeAsync(string name) => _cluster.Client.CreateAsync(new Node
    {
        Metadata = { Name = name },
        Spec = { Taints = [new() { Key = CloudNames.Uninitialized, Effect = "NoSchedule" }] },
    });

    private Task<Service> AddServiceAsync(string name) => _cluster.CreateAsync(
        new Service { Metadata = { Name = name }, Spec = { Type = "LoadBalancer", Ports = [new() { Port = 80 }] } },
        "dock");
}
