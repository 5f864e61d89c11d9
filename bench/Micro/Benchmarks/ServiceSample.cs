using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>An API server with 10,000 services of three endpoints, in 100 namespaces. Nothing ever changes.</summary>
internal sealed class ServiceSample : IApiConnection
{
    public const int Count = 10_000;

    public static string NameOf(int number) => $"web-{number}.shop-{number % 100}.svc.cluster.local";

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        throw new NotSupportedException("informers only list and watch");

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        Func<int, KubernetesObject> create = request.Kind == Service.Definition ? ServiceOf : SliceOf;
        return Task.FromResult(new ObjectList<KubernetesObject>(
            new ListMeta { ResourceVersion = "1" }, [.. Enumerable.Range(0, Count).Select(create)]));
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await Task.Delay(Timeout.Infinite, cancellation);
        yield break;
    }

    private static ObjectMeta MetadataOf(int number) => new()
    {
        Namespace = $"shop-{number % 100}",
        Name = $"web-{number}",
        ResourceVersion = "1",
        Labels = new() { ["kubernetes.io/service-name"] = $"web-{number}" },
    };

    private static Service ServiceOf(int number) => new()
    {
        Metadata = MetadataOf(number),
        Spec = new ServiceSpec
        {
            ClusterIPs = [$"10.96.{number / 256}.{number % 256}"],
            Ports = [new() { Name = "http", Protocol = "TCP", Port = 80 }],
        },
    };

    private static EndpointSlice SliceOf(int number) => new()
    {
        Metadata = MetadataOf(number),
        AddressType = "IPv4",
        Ports = [new() { Name = "http", Protocol = "TCP", Port = 8080 }],
        Endpoints =
        [
            .. Enumerable.Range(1, 3)
                .Select(pod => new Endpoint { Addresses = [$"10.{pod}.{number / 256}.{number % 256}"] }),
        ],
    };
}
