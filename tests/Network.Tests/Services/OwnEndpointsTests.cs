using Keelson.Network.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Services;

/// <summary>Goal: an autonomous node's Services lead to its pods as they are now.</summary>
public sealed class OwnEndpointsTests
{
    [TestCase("10.96.0.5", false, "True", "10.1.0.9+ 10.2.0.2+")]
    [TestCase("10.96.0.5", true, "True", "10.1.0.9+")]
    [TestCase("10.96.0.5", true, "False", "10.1.0.9- 10.2.0.2+")]
    [TestCase("None", true, "True", "10.1.0.9+ 10.2.0.2+")]
    public void Endpoints_FollowTheNodesPods(string clusterIP, bool isOffline, string ready, string expected)
    {
        var pod = new Pod
        {
            Status =
            {
                PodIPs = [new() { Ip = "fd00::9" }, new() { Ip = "10.1.0.9" }],
                Conditions = [new() { Type = "Ready", Status = ready }],
            },
        };
        EndpointSlice[] slices = [SliceOf("shop", "10.1.0.2", isReady: false), SliceOf("other", "10.2.0.2", true)];

        IReadOnlyList<EndpointSlice> result =
            OwnEndpoints.Of(new Service { Spec = { ClusterIP = clusterIP } }, slices, "shop", _ => pod, isOffline);

        IEnumerable<string> texts = result.SelectMany(static slice => slice.Endpoints!)
            .Select(static each => string.Concat(each.Addresses!) + (each.Conditions.Ready == true ? "+" : "-"));
        Assert.That(string.Join(' ', texts), Is.EqualTo(expected));
        Assert.That(slices[0].Endpoints![0].Addresses, Is.EqualTo(["10.1.0.2"]), "the cache's slice is unchanged");
    }

    private static EndpointSlice SliceOf(string node, string address, bool isReady) => new()
    {
        AddressType = "IPv4",
        Endpoints =
        [
            new Endpoint
            {
                NodeName = node,
                Addresses = [address],
                Conditions = new() { Ready = isReady },
                TargetRef = new() { Kind = "Pod" },
            },
        ],
    };
}
