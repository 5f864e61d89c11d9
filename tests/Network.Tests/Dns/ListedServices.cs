using Keelson.Network.Dns;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Network.Tests.Dns;

/// <summary>Services and slices of the namespace "shop".</summary>
internal sealed class ListedServices : IServiceSource
{
    public List<Service> Services { get; } = [];

    public List<EndpointSlice> Slices { get; } = [];

    public bool IsComplete { get; set; } = true;

    public Service? Find(string ns, string name) =>
        Services.FindLast(service => service.Metadata.Namespace == ns && service.Metadata.Name == name);

    public bool HasServices(string ns) => Services.Exists(service => service.Metadata.Namespace == ns);

    public IReadOnlyList<EndpointSlice> SlicesOf(Service service) =>
        Slices.FindAll(slice => ServiceKeys.ServiceOf(slice) == service.Metadata.Name);

    public IEnumerable<Service> ServicesAt(IPAddress address) => Services.Where(service =>
        ServiceKeys.AddressesOf(service).Concat(SlicesOf(service).SelectMany(ServiceKeys.AddressesOf))
            .Contains(address));

    public Service Add(string name, params string[] addresses)
    {
        Services.Add(new Service
        {
            Metadata = new ObjectMeta { Namespace = "shop", Name = name },
            Spec = new ServiceSpec
            {
                ClusterIP = addresses.FirstOrDefault() ?? "",
                ClusterIPs = [.. addresses],
                Ports = [new ServicePort { Name = "http", Protocol = "TCP", Port = 80 }],
            },
        });
        return Services[^1];
    }

    public void AddAlias(string name, string target) =>
        Add(name).Spec = new ServiceSpec { Type = "ExternalName", ExternalName = target };

    /// <summary>An endpoint is "address" or "address host", with "!" in front if it is not ready.</summary>
    public EndpointSlice AddSlice(string service, params string[] endpoints)
    {
        var labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = service };
        if (Find("shop", service)?.Spec.ClusterIP == "None")
        {
            labels["service.kubernetes.io/headless"] = "";
        }

        Slices.Add(new EndpointSlice
        {
            Metadata = new ObjectMeta { Namespace = "shop", Labels = labels },
            Ports = [new() { Name = "http", Protocol = "TCP", Port = 8080 }],
            Endpoints =
            [
                .. endpoints.Select(static text => new Endpoint
                {
                    Addresses = [text.TrimStart('!').Split(' ')[0]],
                    Hostname = text.Split(' ').ElementAtOrDefault(1),
                    Conditions = new EndpointConditions { Ready = text[0] == '!' ? false : null },
                }),
            ],
        });
        return Slices[^1];
    }
}
