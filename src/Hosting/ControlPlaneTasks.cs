using Keelson.Client;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Manifests;
using Keelson.Rpc.Server;

namespace Keelson.Hosting;

/// <summary>What each master does whether it leads or not: manifests, the API's address and so on.</summary>
internal sealed class ControlPlaneTasks : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];

    /// <param name="settle">Returns once no upgrade may go back.</param>
    public ControlPlaneTasks(
        ControlPlaneOptions options,
        ControlPlaneComponents components,
        Func<CancellationToken, Task> settle,
        HostContext context)
    {
        string directory = options.DataDirectory;
        var loops = new ServerLoops(context.Time, context.LoggerOf("Master"), _stop.Token);
        var troubles = new Troubles(directory, context.Warnings.WriteLine);
        foreach ((int index, Trouble setting) in options.IdleSettings.Index())
        {
            troubles.Report($"setting-{index}", setting);
        }

        StartManifests(options, components, settle, loops, context);
        if (options.VirtualAddress is { } address)
        {
            var api = new ApiAddress(address, components.Admin, context);
            _running.AddRange(loops.RunAsync(api.CheckAsync), loops.RunAsync(api.HoldAsync));
        }

        if (options.ComponentPorts is { } ports)
        {
            _running.Add(loops.RunAsync(new ComponentServices(ports, components.Admin, context).RunAsync));
        }

        if (options is { Cloud: { } cloud, HasControllers: true })
        {
            _running.Add(loops.RunAsync(new CloudFileCheck(cloud, context.Time, context.LoggerOf("Master")).RunAsync));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        _stop.Dispose();
    }

    private void StartManifests(
        ControlPlaneOptions options,
        ControlPlaneComponents components,
        Func<CancellationToken, Task> settle,
        ServerLoops loops,
        HostContext context)
    {
        string directory = options.DataDirectory;
        bool hasTraefik = options.HasIngressController || options.HasGatewayApi;
        if (options.ManifestDirectory is null && !hasTraefik)
        {
            return;
        }

        // A program that comes back would not remove the objects that only this release's manifest has.
        async Task<string[]> WriteIngressAsync()
        {
            string path =
                IngressManifest.Write(directory, options.HasGatewayApi, options.PodRanges, context.Warnings.WriteLine);
            await settle(_stop.Token);
            return [path];
        }

        ApiClient client = components.ClientOf(ManifestFolder.User, "system:masters");
        var troubles = new Troubles(directory, context.Warnings.WriteLine);
        var manifests = new ManifestFolder(options.ManifestDirectory, directory, client, context)
        {
            MustExist = options.ManifestDirectory != Path.Combine(directory, "manifests"),
            OtherFiles = hasTraefik ? WriteIngressAsync() : Task.FromResult<string[]>([]),
        };
        _running.Add(loops.RunAsync(manifests.RunAsync));
        if (options.HasGatewayApi)
        {
            _running.Add(loops.RunAsync(new GatewayDefinitions(client, troubles, context.Time).RunAsync));
        }

        if (hasTraefik && options is { Node: null, Address: not null })
        {
            _running.Add(loops.RunAsync(new IngressPlacement(client, troubles, context.Time).RunAsync));
        }
    }
}
