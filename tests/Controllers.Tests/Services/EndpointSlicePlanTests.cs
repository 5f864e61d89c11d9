using Keelson.Controllers.EndpointSlices;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Services;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Controllers.Tests.Services;

/// <summary>Goal: proxies learn which pods answer, by few and small writes.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class EndpointSlicePlanTests
{
    private readonly ClusterModel _cluster = new();
    private readonly Service _service = ServiceSamples.Web();

    [Test]
    public void Slice_DescribesPods()
    {
        Pod ending = ServiceSamples.Pod(2);
        ending.Metadata.DeletionTimestamp = Samples.Now;
        Apply([ServiceSamples.Pod(1), ending]);
        EndpointSlice slice = _cluster.All<EndpointSlice>().Single();
        Assert.Multiple(() =>
        {
            Assert.That(slice.Metadata.Labels, Is.EquivalentTo(new Dictionary<string, string>
            {
                ["app"] = "web",
                ["kubernetes.io/service-name"] = "web",
                ["endpointslice.kubernetes.io/managed-by"] = "endpointslice-controller.k8s.io",
            }));
            Assert.That(slice.Ports!.Select(static port => (port.Name, port.Port, port.Protocol)), Is.EqualTo(new[]
            {
                ("http", (int?)8080, "TCP"),
            }));
            Assert.That(
                slice.Endpoints!.Select(static next =>
                    (next.Addresses![0], next.Conditions.Ready, next.Conditions.Serving, next.Conditions.Terminating)),
                Is.EqualTo(new[]
                {
                    ("10.0.0.1", (bool?)true, (bool?)true, (bool?)false),
                    ("10.0.0.2", false, true, true),
                }));
            Assert.That(slice.Endpoints![0].Zone, Is.EqualTo("zone-of-node-1"));
        });
    }

    [Test]
    public void ManyPods_AreDivided_AndOneChangeIsOneWrite()
    {
        Pod[] pods = [.. Enumerable.Range(1, 250).Select(ServiceSamples.Pod)];
        Assert.That(Apply(pods).Writes, Has.Count.EqualTo(3));
        Assert.That(Apply(pods).Writes, Is.Empty);
        pods[120] = ServiceSamples.Pod(121, isReady: false);
        Assert.That(Apply(pods).Writes, Has.Count.EqualTo(1));
        Assert.That(Apply(pods[..249]).Writes, Has.Count.EqualTo(1));
        Assert.That(Apply([.. pods[10..], ServiceSamples.Pod(251)]).Writes, Has.Count.EqualTo(1).Or.Count.EqualTo(2));
        Assert.That(
            _cluster.All<EndpointSlice>().SelectMany(static slice => slice.Endpoints!)
                .Select(static endpoint => endpoint.Addresses![0]).Distinct().Count(),
            Is.EqualTo(241));
    }

    [Test]
    public void NamedPorts_MayDiffer()
    {
        Pod other = ServiceSamples.Pod(2);
        other.Spec.Containers![0].Ports![0].ContainerPortValue = 9090;
        Apply([ServiceSamples.Pod(1), other]);
        Assert.That(
            _cluster.All<EndpointSlice>().Select(static slice => slice.Ports![0].Port),
            Is.EquivalentTo(new[] { 8080, 9090 }));
    }

    [Test]
    public void ServiceWithoutPods_HasAnEmptySlice()
    {
        Apply([]);
        Assert.That(_cluster.All<EndpointSlice>().Single().Endpoints, Is.Null.Or.Empty);
        Assert.That(Apply([]).Writes, Is.Empty);
    }

    [TestCase("PreferClose", "", "zone-of-node-1")]
    [TestCase("PreferSameZone", "", "zone-of-node-1")]
    [TestCase("PreferSameNode", "", "zone-of-node-1 node-1")]
    [TestCase("PreferClose", "Auto", "", Description = "the annotation comes first")]
    [TestCase(null, "", "")]
    public void Hints_TellWhatIsNear(string? distribution, string mode, string expected)
    {
        // Slices that exist are changed as well.
        Apply([ServiceSamples.Pod(1), ServiceSamples.Pod(2, isReady: false)]);
        _service.Spec.TrafficDistribution = distribution;
        _service.Metadata.Annotations = new() { ["service.kubernetes.io/topology-mode"] = mode };
        Apply([ServiceSamples.Pod(1), ServiceSamples.Pod(2, isReady: false)]);
        List<Endpoint> endpoints = _cluster.All<EndpointSlice>().Single().Endpoints!;
        Assert.That(
            string.Join(' ', [
                .. endpoints[0].Hints?.ForZones?.Select(static zone => zone.Name) ?? [],
                .. endpoints[0].Hints?.ForNodes?.Select(static node => node.Name) ?? [],
            ]),
            Is.EqualTo(expected));
        Assert.That(endpoints[1].Hints, Is.Null, "nobody should go there");
    }

    [Test]
    public void Trigger_IsTheEarliestChange()
    {
        var times = new TriggerTimes();
        Pod first = ServiceSamples.Pod(1);
        Pod second = ServiceSamples.Pod(2);
        Assert.That(times.Next(_service, [first]), Is.EqualTo(_service.Metadata.CreationTimestamp));
        Assert.That(times.Next(_service, [first]), Is.Null);
        Samples.BecomeReady(first, Samples.Now.AddSeconds(2));
        Samples.BecomeReady(second, Samples.Now.AddSeconds(1));
        Assert.That(times.Next(_service, [first, second]), Is.EqualTo(Samples.Now.AddSeconds(1)));
        times.Forget(ObjectKey.Of(_service));
        Assert.That(times.Next(_service, [first]), Is.EqualTo(_service.Metadata.CreationTimestamp));
    }

    [Test]
    public void Slices_SayWhenTheirChangeBegan()
    {
        const string Annotation = "endpoints.kubernetes.io/last-change-trigger-time";
        Apply([ServiceSamples.Pod(1)], Samples.Now.AddMilliseconds(250));
        EndpointSlice slice = _cluster.All<EndpointSlice>().Single();
        Assert.That(slice.Metadata.Annotations![Annotation], Is.EqualTo("2030-01-01T12:00:00.25Z"));
        Assert.That(Apply([ServiceSamples.Pod(1)]).Writes, Is.Empty, "a time alone is no reason to write");
        Apply([]);
        Assert.That(_cluster.All<EndpointSlice>().Single().Metadata.Annotations, Does.Not.ContainKey(Annotation));
    }

    [Test]
    public void PodOfALostNode_IsNoEndpoint()
    {
        Pod lost = ServiceSamples.Pod(2);
        lost.Spec.NodeName = "lost";
        Apply([ServiceSamples.Pod(1), lost]);
        Assert.That(_cluster.All<EndpointSlice>().Single().Endpoints, Has.Count.EqualTo(1));
    }

    [Test]
    public void Address_InAnotherForm_BecomesTheOneThatSlicesAccept()
    {
        Pod pod = ServiceSamples.Pod(1);
        pod.Status.PodIPs = [new() { Ip = "2001:0DB8::1" }];
        _service.Spec.IpFamilies = ["IPv6"];
        Apply([pod]);
        Assert.That(_cluster.All<EndpointSlice>().Single().Endpoints!.Single().Addresses, Is.EqualTo(["2001:db8::1"]));
    }

    private static Node? FindNode(string name) => name == "lost" ? null : new Node
    {
        Metadata = new() { Name = name, Labels = new() { ["topology.kubernetes.io/zone"] = $"zone-of-{name}" } },
    };

    private Plan Apply(Pod[] pods, DateTimeOffset? trigger = null)
    {
        Plan plan = EndpointSlicePlan.Of(_service, pods, _cluster.All<EndpointSlice>(), FindNode, trigger);
        _cluster.Apply(plan);
        return plan;
    }
}
