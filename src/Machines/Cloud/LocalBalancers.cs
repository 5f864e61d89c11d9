using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Controllers.Cloud;
using Keelson.EtcdServer.Proxies;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Machines.Cloud;

/// <summary>
/// Listens on each TCP port of each service, and passes connections on to its node ports round robin.
/// </summary>
/// <param name="address">This machine's address. All services share it, so a port belongs to one service.</param>
/// <param name="logger">Logs nodes that do not respond.</param>
internal sealed class LocalBalancers(IPAddress address, ILogger logger) : ICloudBalancers, IAsyncDisposable
{
    private const string SourceRanges = "service.beta.kubernetes.io/load-balancer-source-ranges";

    /// <summary>For this long, a node that did not respond is tried last.</summary>
    private static readonly TimeSpan PenaltyTime = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _lock = new(1);
    private readonly Dictionary<int, (Service Owner, TcpGateway Gateway)> _ports = [];

    public async Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(
        Service service, IReadOnlyList<Node> nodes, CancellationToken cancellation)
    {
        string? error = Validate(service);
        await SetAsync(service, error is null ? service.Spec.Ports ?? [] : [], nodes, cancellation);
        // With ipMode Proxy, nodes do not intercept packets for this address.
        return error is null ? [new() { Ip = $"{address}", IpMode = "Proxy" }] : throw new IOException(error);
    }

    public Task DeleteAsync(Service service, CancellationToken cancellation) => SetAsync(service, [], [], cancellation);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_ports.Values.Select(static port => port.Gateway.DisposeAsync().AsTask()));
        _lock.Dispose();
    }

    private static string? Validate(Service service) =>
        service.Spec.Ports?.Find(static port => port.Protocol != "TCP" || port.NodePort == 0) is { } other
            ? $"the port {other.Port}/{other.Protocol} cannot be served: the local cloud passes only TCP, to node ports"
        : service.Spec.LoadBalancerSourceRanges is { Count: > 0 }
            || service.Metadata.Annotations?.ContainsKey(SourceRanges) == true
            ? "the local cloud cannot restrict the sources of a load balancer"
        : null;

    private static ProxyTarget[] TargetsOf(IEnumerable<Node> nodes, int port) =>
    [
        .. from node in nodes
           let named = node.Status.Addresses?.Find(static address => address.Type == "InternalIP")?.Address
           where IPText.TryParse(named, out _)
           select new ProxyTarget(new Uri($"tcp://{new IPEndPoint(IPText.Parse(named), port)}")),
    ];

    private async Task SetAsync(
        Service service, List<ServicePort> ports, IReadOnlyList<Node> nodes, CancellationToken cancellation)
    {
        await _lock.WaitAsync(cancellation);
        try
        {
            foreach ((int port, (Service owner, TcpGateway gateway)) in _ports.ToArray())
            {
                if (owner.Metadata.Uid == service.Metadata.Uid
                    && !ports.Exists(servicePort => servicePort.Port == port))
                {
                    _ports.Remove(port);
                    await gateway.DisposeAsync();
                }
            }

            foreach (ServicePort port in ports)
            {
                await ListenAsync(service, port.Port, TargetsOf(nodes, port.NodePort));
            }
        }
        finally
        {
            _lock.Release();
        }
    }

    private async Task ListenAsync(Service service, int port, ProxyTarget[] targets)
    {
        if (_ports.TryGetValue(port, out (Service Owner, TcpGateway Gateway) known))
        {
            if (known.Owner.Metadata.Uid != service.Metadata.Uid)
            {
                throw new IOException(
                    $"the port {port} of {address} belongs to the service {ObjectKey.Of(known.Owner)}");
            }

            await known.Gateway.RetargetAsync(targets);
            return;
        }

        try
        {
            _ports[port] = (service, await TcpGateway.StartAsync(new(address, port), targets, PenaltyTime, logger));
        }
        catch (IOException exception)
        {
            // The gateway's own message gives advice about its flags, which do not apply here.
            string why = exception.InnerException?.Message ?? "it is the service's node port too";
            throw new IOException($"cannot listen on port {port} of {address}: {why}", exception);
        }
    }
}
