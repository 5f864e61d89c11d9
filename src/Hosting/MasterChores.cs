using Keelson.Client;
using Keelson.Hosting.Backups;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Manifests;
using Keelson.Rpc.Server;

namespace Keelson.Hosting;

/// <summary>What each master does with its own files, whether it leads or not: manifests and backups.</summary>
internal sealed class MasterChores : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];

    public MasterChores(ControlPlaneOptions options, ControlPlaneComponents components, HostContext context)
    {
        string directory = options.DataDirectory;
        var loops = new ServerLoops(context.Time, context.LoggerOf("Master"), _stop.Token);
        if (options.ManifestDirectory is { } folder)
        {
            ApiClient client = components.ClientOf(ManifestFolder.User, "system:masters");
            _running.Add(loops.RunAsync(new ManifestFolder(folder, directory, client, context).RunAsync));
        }

        if (options.Backups is { } schedule)
        {
            _running.Add(loops.RunAsync(new ScheduledBackups(schedule, directory, options.Name, context).RunAsync));
        }
        else
        {
            File.Delete(HintFile.Backups.PathIn(directory));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        _stop.Dispose();
    }
}
