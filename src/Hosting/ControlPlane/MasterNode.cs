using System.Net;
using Keelson.ApiServer.Access;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.ControlPlane;

/// <summary>A master's own machine as a node. It starts once its container runtime responds.</summary>
internal sealed class MasterNode(ControlPlaneOptions options, CertificateFiles certificates, HostContext context)
    : IAsyncDisposable
{
    private MachineNode? _node;
    private SharedInformers? _ownInformers;

    public required ApiClient Admin { get; init; }

    /// <summary>Has the node's own identity.</summary>
    public required ApiClient Client { get; init; }

    /// <summary>Those of this master's API server, through which all masters reach this node.</summary>
    public required NodeTunnels Tunnels { get; init; }

    public async Task StartAsync(
        RuntimeCheck runtime, SharedInformers shared, StartRetries retries, CancellationToken stop)
    {
        await retries.RunAsync("this machine's node", async () =>
        {
            await runtime.RunAsync(stop);
            await StartOverAsync(_ownInformers ?? shared, stop);
        });
        // Nodes may not give themselves a role.
        await retries.RunAsync("the node's role", () => Admin.PatchAsync(
            new Node { Metadata = new() { Name = options.Node!.Name } },
            """{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}"""u8.ToArray(),
            PatchType.Merge,
            stop));
    }

    /// <inheritdoc cref="MachineNode.StopWhenRemovedAsync"/>
    public Task StopWhenRemovedAsync(CancellationToken stop) =>
        _node!.StopWhenRemovedAsync(Admin, options.Name, seen: null, stop);

    public async ValueTask DisposeAsync()
    {
        if (_node is not null)
        {
            await _node.DisposeAsync();
        }

        if (_ownInformers is not null)
        {
            await _ownInformers.DisposeAsync();
        }
    }

    private async Task StartOverAsync(SharedInformers informers, CancellationToken stop)
    {
        MachineNodeOptions machine = options.Node! with
        {
            Address = options.Address is { } address && AddressChoice.HasAddress(address) ? $"{address}" : null,
            PublicAddress = options.PublicAddress,
            Server = own => KubeletEndpoint.At(
                new IPEndPoint(own, PortAt(own)), NodeCertificates.Of(certificates, own, context.Time)),
        };
        var clients = new NodeClients(Client, informers.For<Pod>(), informers.For<Service>(), informers);
        try
        {
            _node = await MachineNode.StartAsync(machine, clients, context, stop);
            Tunnels.SetOwnNode(options.Name, _node.Connector);
            informers.Start();
        }
        catch
        {
            // An informer keeps its handlers, so each further attempt gets informers that end with it.
            if (_ownInformers is not null)
            {
                await _ownInformers.DisposeAsync();
            }

            _ownInformers = ComponentClients.CreateInformers(Admin, context.Time, context.LoggerOf("Node"));
            throw;
        }
    }

    /// <summary>
    /// Other masters fetch logs at this port, perhaps through a firewall. A single machine can use any port.
    /// </summary>
    private int PortAt(IPAddress own) =>
        own.Equals(options.Address) && !IPAddress.IsLoopback(own) ? KubeletEndpoint.DefaultPort : 0;
}
