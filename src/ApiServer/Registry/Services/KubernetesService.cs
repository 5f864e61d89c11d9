using System.Net;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Client.Failover;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The service by which pods find the API servers (kubernetes, pkg/controlplane/controller/kubernetesservice and
/// pkg/controlplane/reconcilers). Its endpoints are not validated, because a server may be on a loopback address.
/// </summary>
internal sealed class KubernetesService(
    ObjectWriter writer,
    StoredObjects<Service> services,
    StoredObjects<Endpoints> endpoints,
    StoredObjects<EndpointSlice> slices)
{
    public const string DefaultNamespace = "default";
    public const string Name = "kubernetes";

    private const string PortName = "https";
    private const int HttpsPort = 443;

    /// <summary>This server's address and its public one. Each server writes only its own.</summary>
    public (IPAddress Address, IPAddress? Public)? Own { get; set; }

    /// <param name="servers">Newest first. Without any, the endpoints stay as they are.</param>
    /// <param name="cancellation">Ends the wait for the store.</param>
    public async ValueTask<StatusError?> EnsureAsync(IReadOnlyList<IPEndPoint> servers, CancellationToken cancellation)
    {
        if (servers is not [var newest, ..])
        {
            return null;
        }

        // A slice has one port and one family. The newest server decides, since it may replace one that has crashed.
        List<string> addresses =
        [
            .. servers.Where(endpoint => endpoint.Port == newest.Port && endpoint.AddressFamily == newest.AddressFamily)
                .Select(static endpoint => endpoint.Address.ToString()).Order(StringComparer.Ordinal),
        ];
        return await EnsureServiceAsync(newest.Port, cancellation)
            ?? await endpoints.EnsureAsync(
                DefaultNamespace, Name, value => Correct(value, addresses, newest.Port), cancellation)
            ?? await slices.EnsureAsync(
                DefaultNamespace, Name, value => Correct(value, addresses, newest.Port), cancellation);
    }

    private static Service Create(int port) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = DefaultNamespace,
            Name = Name,
            Labels = new() { ["component"] = "apiserver", ["provider"] = "kubernetes" },
        },
        Spec = new ServiceSpec { Ports = [new ServicePort { Name = PortName, Port = HttpsPort, TargetPort = port }] },
    };

    private static ServicePort? FindStalePort(Service service, int port) =>
        service.Spec.Ports?.Find(servicePort => servicePort.Name == PortName && servicePort.TargetPort.Number != port);

    private static Service Retarget(Service service, int port)
    {
        FindStalePort(service, port)?.TargetPort = port;
        return service;
    }

    private void CorrectPublic(ObjectMeta metadata, List<string> addresses)
    {
        Dictionary<IPAddress, IPAddress> known = PublicAddresses.Read(metadata);
        if (Own is var (own, shown))
        {
            known.Remove(own);
            if (shown is not null)
            {
                known[own] = shown;
            }
        }

        PublicAddresses.Write(metadata, known.Where(pair => addresses.Contains($"{pair.Key}")));
    }

    private void Correct(Endpoints value, List<string> addresses, int port)
    {
        CorrectPublic(value.Metadata, addresses);
        (value.Metadata.Labels ??= [])["endpointslice.kubernetes.io/skip-mirror"] = "true";
        value.Subsets =
        [
            new EndpointSubset
            {
                Addresses = [.. addresses.Select(static address => new EndpointAddress { Ip = address })],
                Ports = [new() { Name = PortName, Port = port }],
            },
        ];
    }

    private void Correct(EndpointSlice value, List<string> addresses, int port)
    {
        CorrectPublic(value.Metadata, addresses);
        (value.Metadata.Labels ??= [])[WellKnown.ServiceNameLabel] = Name;
        value.AddressType = ServiceClaims.FamilyOf(addresses[0]);
        value.Endpoints =
        [
            .. addresses.Select(static address =>
                new Endpoint { Addresses = [address], Conditions = new EndpointConditions { Ready = true } }),
        ];
        value.Ports = [new() { Name = PortName, Port = port }];
    }

    private async ValueTask<StatusError?> EnsureServiceAsync(int port, CancellationToken cancellation)
    {
        ApiResult<Found<Service>> found = await services.FindAsync(DefaultNamespace, Name, cancellation);
        if (!found.IsOK || (found.Value.Value is { } stored && FindStalePort(stored, port) is null))
        {
            return found.Error;
        }

        var request = new WriteRequest(services.Kind, DefaultNamespace, Name)
        {
            User = UserInfo.Server,
            Manager = FieldManager.Server,
            Cancellation = cancellation,
        };
        ApiResult<WriteResult> written = found.Value.Value is null
            ? await writer.CreateAsync(Create(port), request)
            : await writer.UpdateAsync(before => Retarget((Service)before.Clone(), port), request);
        return written.Error?.Reason == "AlreadyExists" ? null : written.Error;
    }
}
