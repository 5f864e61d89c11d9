using System.Net;
using Keelson.Controllers.Cloud;
using Keelson.NodeAgent.Network.Routes;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Machines.Cloud;

/// <summary>
/// A self-hosted cloud: a file lists the machines, and this machine is their router and load balancer.
/// </summary>
internal sealed class LocalCloud : ICloudProvider, ICloudRoutes, IAsyncDisposable
{
    private readonly string _path;
    private readonly LocalBalancers? _balancers;
    private volatile LoadedFile _latest;

    /// <exception cref="IOException">The file cannot be read, or is invalid.</exception>
    public LocalCloud(string path, ILogger logger)
    {
        _path = path;
        _latest = new LoadedFile(File.GetLastWriteTimeUtc(path), CloudFile.Read(path));
        _balancers = _latest.Content.BalancerAddress is { } address ? new LocalBalancers(address, logger) : null;
        Routes = _latest.Content.HasRoutes ? this : null;
    }

    public ICloudRoutes? Routes { get; }

    public ICloudBalancers? Balancers => _balancers;

    public Task<CloudMachine?> FindMachineAsync(Node node, CancellationToken cancellation)
    {
        string id = node.Spec.ProviderID.Length > 0 ? node.Spec.ProviderID : CloudFile.IdPrefix + node.Metadata.Name;
        if (!id.StartsWith(CloudFile.IdPrefix, StringComparison.Ordinal))
        {
            throw new IOException($"the providerID {id} does not begin with {CloudFile.IdPrefix}");
        }

        DateTime written = File.GetLastWriteTimeUtc(_path);
        LoadedFile reading = _latest =
            _latest.Written == written ? _latest : new LoadedFile(written, CloudFile.Read(_path));
        return Task.FromResult(reading.Content.Machines.GetValueOrDefault(id[CloudFile.IdPrefix.Length..]));
    }

    public Task<IReadOnlyDictionary<CloudRoute, string>> SetAsync(
        IReadOnlyList<CloudRoute> routes, CancellationToken cancellation)
    {
        Dictionary<IPNetwork, string> errors =
            MachineRoutes.Set(routes.Select(static route => (route.Pods, route.Gateway)));
        return Task.FromResult<IReadOnlyDictionary<CloudRoute, string>>(
            routes.Where(route => errors.ContainsKey(route.Pods))
                .ToDictionary(static route => route, route => errors[route.Pods]));
    }

    public ValueTask DisposeAsync() => _balancers?.DisposeAsync() ?? default;

    private sealed record LoadedFile(DateTime Written, CloudFile Content);
}
