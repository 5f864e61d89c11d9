using System.Net;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>Where the proxy finds a pod or a service (kubernetes, pkg/registry/core: ResourceLocation).</summary>
internal sealed class ProxyLocations(ObjectReader objects, RandomNames random)
{
    public static readonly StatusError NotAllowed = StatusErrors.BadRequest("address not allowed");

    public static StatusError Invalid(ApiCall call) =>
        StatusErrors.BadRequest($"invalid {call.Info.Resource.TrimEnd('s')} request \"{call.Info.Name}\"");

    /// <summary>Without a port, the first that a container declares, or else that of the scheme.</summary>
    public async ValueTask<ApiResult<PodAuthority>> FindPodAsync(ProxiedName target, ApiCall call)
    {
        ApiResult<KubernetesObject> read = await ReadAsync(Pod.Definition, target.Name, call);
        if (!read.IsOK)
        {
            return read.Error;
        }

        var pod = (Pod)read.Value;
        if (pod.Status.PodIPs is not [var first, ..] || Allowed(first.Ip) is not { } address)
        {
            return NotAllowed;
        }

        ContainerPort[] declared =
            [.. (pod.Spec.Containers ?? []).SelectMany(static container => container.Ports ?? [])];
        int defaultPort = declared.Length > 0 ? declared[0].ContainerPortValue : target.Scheme == "https" ? 443 : 80;
        int? port = target.PortOr(defaultPort)
            ?? Array.Find(declared, port => port.Name == target.Port)?.ContainerPortValue;
        return port is null ? Invalid(call) : PodAuthority.Of(new IPEndPoint(address, port.Value), pod.Spec.NodeName);
    }

    /// <summary>A random ready endpoint. Without a port, the unnamed one is used.</summary>
    public async ValueTask<ApiResult<PodAuthority>> FindServiceAsync(ProxiedName target, ApiCall call)
    {
        string portName = target.Port;
        if (long.TryParse(target.Port, NumberStyles.None, CultureInfo.InvariantCulture, out long number))
        {
            ApiResult<KubernetesObject> service = await ReadAsync(Service.Definition, target.Name, call);
            if (!service.IsOK)
            {
                return service.Error;
            }

            if (((Service)service.Value).Spec.Ports?.Find(port => port.Port == number) is not { } port)
            {
                return Unavailable($"no service port {number} found for service \"{target.Name}\"");
            }

            portName = port.Name;
        }

        ApiResult<KubernetesObject> endpoints = await ReadAsync(Endpoints.Definition, target.Name, call);
        return !endpoints.IsOK ? endpoints.Error
            : ((Endpoints)endpoints.Value).Subsets is { Count: > 0 } subsets
                ? await ChooseAsync(subsets, portName, call)
            : Unavailable($"no endpoints available for service \"{target.Name}\"");
    }

    private static StatusError Unavailable(string message) =>
        StatusErrors.Unavailable(message) with { RetryAfterSeconds = 0 };

    private static IPAddress? Allowed(string text) =>
        IPText.TryParse(text, out IPAddress? address) && ProxiedName.IsAllowed(address) ? address : null;

    private async ValueTask<ApiResult<PodAuthority>> ChooseAsync(
        List<EndpointSubset> subsets, string portName, ApiCall call)
    {
        (EndpointAddress Address, int Port)[] candidates =
        [
            .. subsets.SelectMany(subset => (subset.Ports ?? []).Where(port => port.Name == portName)
                .SelectMany(port => (subset.Addresses ?? []).Select(address => (address, port.Port)))),
        ];
        long first = random.NewNumber();
        for (int step = 0; step < candidates.Length; step++)
        {
            (EndpointAddress endpoint, int port) = candidates[(first + step) % candidates.Length];
            if (Allowed(endpoint.Ip) is { } address && await FindHolderAsync(endpoint, call) is { } pod)
            {
                return PodAuthority.Of(new IPEndPoint(address, port), pod.Spec.NodeName);
            }
        }

        return Unavailable($"no endpoints available for service \"{call.Info.Name}\"");
    }

    /// <summary>Write access to endpoints must not give access to anything but the pods of their namespace.</summary>
    private async ValueTask<Pod?> FindHolderAsync(EndpointAddress endpoint, ApiCall call) =>
        endpoint.TargetRef is { Name.Length: > 0 } named && named.Namespace == call.Info.Namespace
        && await ReadAsync(Pod.Definition, named.Name, call) is { IsOK: true, Value: Pod pod }
        && (pod.Status.PodIPs ?? []).Exists(ip => ip.Ip == endpoint.Ip)
            ? pod
            : null;

    private ValueTask<ApiResult<KubernetesObject>> ReadAsync(KindDescription kind, string name, ApiCall call) =>
        objects.ReadAsync(kind, call.Info.Namespace, name, call.Cancellation);
}
