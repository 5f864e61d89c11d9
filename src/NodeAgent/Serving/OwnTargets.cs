using System.Net;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc.Tunnels;

namespace Keelson.NodeAgent.Serving;

/// <summary>
/// Connects a master with this node's port or one of its pods, and with nothing else. Any user who may write an
/// EndpointSlice chooses a target, and must not get into the node's network that way.
/// </summary>
/// <param name="port">Where the node's own server listens; null if it has none.</param>
internal sealed class OwnTargets(AgentContext agent, PodWorkers workers, IPEndPoint? port)
{
    /// <inheritdoc cref="TunnelConnector"/>
    public async Task<Stream> ConnectAsync(TunnelTarget target, CancellationToken cancellation)
    {
        IPEndPoint? address = target.Pod ?? port;
        if (target.Node != agent.NodeName || address is null || (target.Pod is not null && !IsOfPod(address)))
        {
            string advice = address is not null && Has(agent.Addresses, address.Address)
                ? $": a pod in the host's network must declare the containerPort {address.Port}"
                : "";
            throw new TunnelRefusedException(
                TunnelRefusal.NotOwn, $"{address} is neither the port nor a pod of the node {agent.NodeName}{advice}");
        }

        return await TcpDialer.OpenAsync(new DnsEndPoint($"{address.Address}", address.Port), cancellation);
    }

    private static bool Has(IEnumerable<string> addresses, IPAddress wanted) =>
        addresses.Any(text => IPText.TryParse(text, out IPAddress? address) && address.Equals(wanted));

    private static bool Declares(Pod pod, int number) => ContainerRules.AllOf(pod.Spec)
        .Any(container => container.Ports?.Exists(port => port.ContainerPortValue == number) == true);

    /// <summary>
    /// The runtime's word counts, not the pod's status, which others can write. A pod in the host's network shares its
    /// address with the machine's other programs, so only the ports that it declares are its own.
    /// </summary>
    private bool IsOfPod(IPEndPoint address) => workers.List().Any(worker => worker.Sandbox is { } sandbox
        && (worker.Pod.Spec.HostNetwork
            ? Has(agent.Addresses, address.Address) && Declares(worker.Pod, address.Port)
            : Has(sandbox.Addresses, address.Address)));
}
