using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Where a webhook or the server behind an APIService listens. Its pods are called directly, because the API server's
/// machine need not be a node (kube-aggregator, pkg/controllers/status/remote; apiserver, pkg/util/proxy).
/// </summary>
/// <param name="Authorities">Host and port of each; empty if there is an error.</param>
/// <param name="Reason">Why there is none, as the condition of an APIService says it.</param>
internal sealed record ResolvedService(IReadOnlyList<PodAuthority> Authorities, string Reason = "", string Message = "")
{
    public const string ServiceLabel = WellKnown.ServiceNameLabel;
    public const string NoService = "ServiceNotFound";
    public const string NoPort = "ServicePortError";

    /// <param name="wanted">The service and its port.</param>
    /// <param name="service">Null if there is none.</param>
    /// <param name="slices">The EndpointSlices of the service.</param>
    public static ResolvedService Of(ServiceReference wanted, Service? service, IReadOnlyList<EndpointSlice> slices)
    {
        string name = $"service/{wanted.Name} in \"{wanted.Namespace}\"";
        if (service is null)
        {
            return Failed(NoService, $"{name} is not present");
        }

        if (service.Spec.Type == "ExternalName")
        {
            return UrlAuthority.Of(service.Spec.ExternalName, wanted.Port) is { } external
                ? new([new PodAuthority(external.Text)])
                : Failed("MissingEndpoints", $"the externalName of {name} is neither a DNS name nor an IP address");
        }

        if (service.Spec.Ports?.Find(port => port.Port == wanted.Port) is not { } port)
        {
            return Failed(NoPort, $"{name} is not listening on port {wanted.Port}");
        }

        PodAuthority[] ready =
        [
            .. slices.SelectMany(slice => ReadyIn(slice, port.Name))
                .OrderBy(static pod => pod.Text, StringComparer.Ordinal),
        ];
        return ready.Length > 0 ? new(ready)
            : slices.Count == 0 ? Failed("EndpointsNotFound", $"cannot find endpointslices for {name}")
            : Failed("MissingEndpoints", $"endpointslices for {name} have no addresses with port name \"{port.Name}\"");
    }

    private static ResolvedService Failed(string reason, string message) => new([], reason, message);

    private static IEnumerable<PodAuthority> ReadyIn(EndpointSlice slice, string portName) =>
        from port in slice.Ports ?? []
        where port.Name == portName
        from endpoint in slice.Endpoints ?? []
        where endpoint.Conditions.Ready != false
        from address in (endpoint.Addresses ?? []).Take(1)
        let authority = UrlAuthority.Of(address, port.Port)
        where authority is not null
        select PodAuthority.Of(authority, endpoint.NodeName);
}
