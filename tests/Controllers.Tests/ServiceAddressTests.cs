using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: the controllers of addresses work against a real API server, with their own roles.</summary>
public sealed class ServiceAddressTests
{
    private TestCluster _cluster = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await TestCluster.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task TheOnlyAddressOfThePool_GoesFromServiceToService()
    {
        await _cluster.CreateAsync(Web("a", "LoadBalancer"), "pool");
        await UntilServedAsync("a");
        await _cluster.CreateAsync(Web("b", "LoadBalancer"), "pool");
        await TestCluster.UntilAsync("an event of the full pool", async () =>
            (await _cluster.Client.ListAsync<Event>("pool")).Items.Any(
                static item => item.Reason == "AllocationFailed"));

        Service first = await _cluster.Client.GetAsync<Service>("pool", "a");
        first.Spec.Type = "NodePort";
        await _cluster.Client.UpdateAsync(first);
        await UntilServedAsync("b");

        await _cluster.CreateAsync(Web("c", "LoadBalancer"), "pool");
        await _cluster.Client.DeleteAsync(await _cluster.Client.GetAsync<Service>("pool", "b"));
        await UntilServedAsync("c");
    }

    [Test]
    public async Task ARange_IsReady_AndOutlastsItsDeletionWhileItIsUsed()
    {
        ServiceCIDR range = await _cluster.Client.CreateAsync(
            new ServiceCIDR { Metadata = { Name = "more" }, Spec = { Cidrs = ["10.200.0.0/24"] } });
        await UntilReadyIsAsync("True");
        Service service = Web("a", "ClusterIP");
        service.Spec.ClusterIP = "10.200.0.7";
        await _cluster.CreateAsync(service, "range");

        await _cluster.Client.DeleteAsync(range);

        await UntilReadyIsAsync("False");
    }

    private static Service Web(string name, string type) =>
        new() { Metadata = { Name = name }, Spec = { Type = type, Ports = [new() { Port = 80 }] } };

    private Task UntilServedAsync(string name) => TestCluster.UntilAsync($"the address at {name} alone", async () =>
        (await _cluster.Client.ListAsync<Service>("pool")).Items
            .Where(static service => service.Status.LoadBalancer.Ingress is [{ Ip: TestCluster.BalancerAddress }])
            .Select(static service => service.Metadata.Name).SequenceEqual([name]));

    private Task UntilReadyIsAsync(string status) => TestCluster.UntilAsync($"Ready is {status}", async () =>
        (await _cluster.Client.GetAsync<ServiceCIDR>("", "more")).Status.Conditions?[0].Status == status);
}
