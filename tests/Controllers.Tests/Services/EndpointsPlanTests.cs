using Keelson.Controllers.EndpointObjects;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Services;

/// <summary>Goal: the older form of endpoints, for programs that still read it.</summary>
public sealed class EndpointsPlanTests
{
    private readonly Service _service = ServiceSamples.Web();

    [Test]
    public void Addresses_AreDividedByReadiness()
    {
        Pod[] pods = [ServiceSamples.Pod(2), ServiceSamples.Pod(1), ServiceSamples.Pod(3, isReady: false)];
        Endpoints endpoints = Write(pods);
        EndpointSubset subset = endpoints.Subsets!.Single();
        Assert.Multiple(() =>
        {
            Assert.That(
                subset.Addresses!.Select(static address => address.Ip), Is.EqualTo(new[] { "10.0.0.1", "10.0.0.2" }));
            Assert.That(
                subset.NotReadyAddresses!.Select(static address => address.Ip), Is.EqualTo(new[] { "10.0.0.3" }));
            Assert.That(
                endpoints.Metadata.Annotations!["endpoints.kubernetes.io/last-change-trigger-time"],
                Is.EqualTo("2030-01-01T12:00:00Z"));
            Assert.That((subset.Ports![0].Name, subset.Ports[0].Port), Is.EqualTo(("http", 8080)));
        });
        Assert.That(EndpointsPlan.Of(_service, pods.Reverse(), endpoints, Samples.Now).Writes, Is.Empty);
    }

    [Test]
    public void TooManyPods_AreCut_AndThatIsSaid()
    {
        Endpoints endpoints = Write([.. Enumerable.Range(1, 1001).Select(ServiceSamples.Pod)]);
        Assert.That(endpoints.Subsets!.Single().Addresses, Has.Count.EqualTo(1000));
        Assert.That(endpoints.Metadata.Annotations!["endpoints.kubernetes.io/over-capacity"], Is.EqualTo("truncated"));
    }

    private Endpoints Write(Pod[] pods) =>
        (Endpoints)EndpointsPlan.Of(_service, pods, null, Samples.Now).Writes.Single().Target;
}
