using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>A master's own machine as a node. It starts once its container runtime responds.</summary>
/// <param name="options">The master's.</param>
/// <param name="admin">An administrator's client.</param>
/// <param name="client">The node's client.</param>
/// <param name="logger">The node's log.</param>
internal sealed class MasterNode(ControlPlaneOptions options, ApiClient admin, ApiClient client, ILogger logger)
    : IAsyncDisposable
{
    private MachineNode? _node;
    private SharedInformers? _ownInformers;

    public async Task StartAsync(SharedInformers shared, StartRetries retries, CancellationToken stop)
    {
        await retries.RunAsync("this machine's node", async () =>
        {
            await options.CheckRuntime(stop);
            await StartOverAsync(_ownInformers ?? shared);
        });
        if (options.Address is not null)
        {
            // Nodes may not give themselves a role.
            await retries.RunAsync("the node's role", () => admin.PatchAsync(
                new Node { Metadata = new() { Name = options.Name } },
                """{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}"""u8.ToArray(),
                PatchType.Merge,
                stop));
        }
    }

    /// <inheritdoc cref="MachineNode.EndAtDepartureAsync"/>
    public Task EndAtDepartureAsync(CancellationToken stop) => _node!.EndAtDepartureAsync(admin, options.Name, stop);

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? default);
        await (_ownInformers?.DisposeAsync() ?? default);
    }

    private async Task StartOverAsync(SharedInformers informers)
    {
        var machine = new MachineNodeOptions(options.Name, options.RuntimeEndpoint)
        {
            Pods = informers.For<Pod>(),
            Services = informers.For<Service>(),
            Network = options.Network,
            Informers = informers,
            Address = options.Address is { } address && MachineNode.HasAddress(address) ? $"{address}" : null,
            DataDirectory = options.DataDirectory,
            Server = options.NodeServer,
            EndsPods = options.EndsPods,
        };
        try
        {
            _node = await MachineNode.StartAsync(options.ConfigureNode(machine), client, logger);
            informers.Start();
        }
        catch
        {
            // An informer keeps its handlers, so each further attempt gets informers that end with it.
            await (_ownInformers?.DisposeAsync() ?? default);
            _ownInformers = OwnPrograms.CreateCaches(admin, logger);
            throw;
        }
    }
}
