using Keelson.Controllers.Jobs;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using EndpointPort = Keelson.Objects.CoreV1.EndpointPort;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: what people write by hand gets what it needs, and leaves nothing behind.</summary>
public sealed class LeftoverTests
{
    private TestCluster _cluster = null!;

    private ApiClient Client => _cluster.Client;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await TestCluster.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task PodWithoutAJobAndItsLabels_LosesTheFinalizer()
    {
        var pod = new Pod { Metadata = new ObjectMeta { Name = "stray" }, Spec = Samples.Template().Spec };
        pod = await _cluster.CreateAsync(pod, "strays");
        pod.Metadata.Finalizers = [JobPods.Finalizer];
        await Client.UpdateAsync(pod);
        await TestCluster.UntilAsync("it is free", async () =>
            !JobPods.IsHeld(await Client.GetAsync<Pod>("strays", "stray")));
    }

    [Test]
    public async Task EndpointsByHand_AreMirrored_AndGoWithTheirService()
    {
        var service = new Service { Metadata = new ObjectMeta { Name = "db" } };
        service.Spec.Ports = [new ServicePort { Port = 80 }];
        await _cluster.CreateAsync(service, "mirror");
        var subset = new EndpointSubset
        {
            Addresses = [new EndpointAddress { Ip = "192.0.2.7" }],
            NotReadyAddresses = [new EndpointAddress { Ip = "2001:db8::7" }],
            Ports = [new EndpointPort { Port = 80 }],
        };
        Endpoints endpoints =
            await _cluster.CreateAsync(new Endpoints { Metadata = service.Metadata, Subsets = [subset] }, "mirror");
        await UntilSlicesAsync("192.0.2.7 80 True, 2001:db8::7 80 False");
        endpoints.Subsets![0].NotReadyAddresses = null;
        endpoints.Subsets[0].Ports![0].Port = 81;
        await Client.UpdateAsync(endpoints);
        await UntilSlicesAsync("192.0.2.7 81 True");
        await Client.DeleteAsync<Service>("mirror", "db");
        await UntilSlicesAsync("");
        await TestCluster.UntilAsync("the endpoints are gone", async () =>
            await Client.FindAsync<Endpoints>("mirror", "db") is null);
    }

    [Test]
    public async Task SliceOfAnEarlierService_GoesWhenTheNameIsUsedAgain()
    {
        var sample = new Service { Metadata = new ObjectMeta { Name = "web" } };
        sample.Spec.Ports = [new ServicePort { Port = 80 }];
        sample.Spec.Selector = new() { ["app"] = "web" };
        await UntilOnlySliceIsOfAsync(await _cluster.CreateAsync(sample, "again"));
        await Client.DeleteAsync<Service>("again", "web", new DeleteOptions { PropagationPolicy = "Orphan" });
        await TestCluster.UntilAsync("the service is gone", async () =>
            await Client.FindAsync<Service>("again", "web") is null);
        Assert.That((await Client.ListAsync<EndpointSlice>("again")).Items, Is.Not.Empty);
        await UntilOnlySliceIsOfAsync(await _cluster.CreateAsync(sample, "again"));

        Task UntilOnlySliceIsOfAsync(Service service) => TestCluster.UntilAsync("one slice", async () =>
            (await Client.ListAsync<EndpointSlice>("again")).Items is [var only]
            && OwnerReferences.IsControlledBy(only, service));
    }

    [Test]
    public async Task NewNode_GetsItsSettings_AndIsReported()
    {
        await Client.CreateAsync(new Node { Metadata = new ObjectMeta { Name = "pier" } });
        await TestCluster.UntilAsync("a range and a time to live", async () =>
            await Client.GetAsync<Node>("", "pier")
                is { Spec.PodCIDR: "10.244.0.0/24", Metadata.Annotations: { } notes }
            && notes["node.alpha.kubernetes.io/ttl"] == "0");
        await UntilEventAsync("default", "RegisteredNode");
        await Client.DeleteAsync<Node>("", "pier");
        await UntilEventAsync("default", "RemovingNode");
    }

    [Test]
    public async Task OwnerInAnotherNamespace_IsNamedAsTheReason()
    {
        var sample = new ConfigMap { Metadata = new ObjectMeta { Name = "map" } };
        ConfigMap owner = await _cluster.CreateAsync(sample, "here");
        sample.Metadata.Name = "other";
        ConfigMap dependent = await _cluster.CreateAsync(sample, "there");
        dependent.Metadata.OwnerReferences = [OwnerReferences.ReferenceTo(owner)];
        await Client.UpdateAsync(dependent);
        await UntilEventAsync("there", "OwnerRefInvalidNamespace");
    }

    private Task UntilEventAsync(string space, string reason) => TestCluster.UntilAsync(reason, async () =>
        (await Client.ListAsync<Event>(space)).Items.Any(next => next.Reason == reason));

    private Task UntilSlicesAsync(string expected) => TestCluster.UntilAsync($"slices {expected}", async () =>
        string.Join(", ", (await Client.ListAsync<EndpointSlice>("mirror")).Items
            .SelectMany(static slice => slice.Endpoints!.Select(endpoint =>
                $"{endpoint.Addresses![0]} {slice.Ports![0].Port} {endpoint.Conditions.Ready}"))
            .Order(StringComparer.Ordinal)) == expected);
}
