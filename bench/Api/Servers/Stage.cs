using Keelson.Bench.Api.Clients;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Servers;

/// <summary>Provides the server for the next case; it is reused as long as it fits.</summary>
/// <param name="program">Keelson, or kube-apiserver.</param>
/// <param name="root">Where data directories are made.</param>
internal sealed class Stage(string program, string root) : IDisposable
{
    private PodServer? _server;

    public string Program => program;

    public string Root => root;

    /// <summary>The etcd executable that backs the API server; null for the in-process store.</summary>
    public string? Etcd { get; init; }

    /// <summary>The program is kube-apiserver; it needs <see cref="Etcd"/>.</summary>
    public bool IsUpstream { get; init; }

    /// <summary>Minimum CPU time behind each figure, since the kernel counts in hundredths of a second.</summary>
    public required double CpuSeconds { get; init; }

    /// <summary>The pods lose their managedFields once they are created, and later writes add none.</summary>
    public bool DropsOwners { get; init; }

    /// <summary>A control restarts its servers once they have their pods.</summary>
    public bool IsControl { get; init; }

    public async Task<PodServer> ServeAsync(int pods)
    {
        if (_server?.Pods != pods)
        {
            Dispose();
            _server = await PodServer.StartAsync(Start, Etcd, root, pods);
            if (DropsOwners)
            {
                await new RequestLoad(_server.Connections) { InFlight = _server.Connections.Count }.RunAsync(
                    0, pods, static (connection, number) => connection.SendAsync(Pods.DropOwners(number)));
            }

            if (IsControl)
            {
                await _server.RestartAsync(IsUpstream ? KubeApiServerPlan.Launch : static server => server.Start());
            }
        }

        return _server;
    }

    public void Dispose()
    {
        _server?.Dispose();
        _server = null;
    }

    private ServerProcess Start(ServerProcess? store) => IsUpstream
        ? KubeApiServerPlan.Start(program, root, store!.Client)
        : PodServer.StartEmpty(program, root, store);
}
