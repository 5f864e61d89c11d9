using Keelson.Base.Seams;
using Keelson.EtcdServer.Debugging;
using Keelson.EtcdServer.Discovery;
using Keelson.EtcdServer.Gateway;
using Keelson.EtcdServer.KeysV2;
using Keelson.EtcdServer.Takeover;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Mvcc;
using Keelson.StoreServer;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer;

/// <summary>
/// Adds to a member what etcd has beside gRPC: the JSON gateway, the v2 API, debug pages, discovery, and taking over
/// or handing back etcd's files.
/// </summary>
internal sealed class EtcdInterfaces(ILogger logger) : INodeExtension
{
    private ServedStore? _store;
    private JsonGateway? _gateway;
    private V2Service? _keys;
    private LocalSettings? _settings;
    private DebugPages? _debug;

    /// <summary>Starts a member with these interfaces.</summary>
    /// <returns>Null when the member could not start: the log says why.</returns>
    public static Task<StoreNode?> StartNodeAsync(
        StoreServerOptions options, ILogger logger, CancellationToken stopping = default) =>
        StoreNode.StartAsync(options, logger, () => new EtcdInterfaces(logger), stopping);

    /// <summary>The same for a program that shows the reason itself.</summary>
    public static Task<StoreNode> OpenNodeAsync(
        StoreServerOptions options, ILogger logger, CancellationToken stopping) =>
        StoreNode.OpenAsync(options, logger, () => new EtcdInterfaces(logger), stopping);

    public async Task<StoreServerOptions> PrepareAsync(
        IOwnedDisk disk, string directory, StoreServerOptions options, PeerTls tls, CancellationToken stopping)
    {
        await new EtcdTakeover(disk, directory, options, logger).RunAsync(tls, stopping);
        return await ClusterDiscovery.CompleteAsync(disk, options, logger, stopping);
    }

    public void Follow(StoreState state) => _keys?.Follow(state);

    public void Serve(ServedStore store, ClientCalls calls, ReadGates gates)
    {
        _store = store;
        _gateway = store.Options.HasJsonGateway
            ? new JsonGateway(calls.Router, calls.Gate, calls.Observer, NodeServers.MessageBytesMax(store.Options))
            : null;
        _keys = store.Options.HasKeysV2 ? new V2Service(store, gates, TimeProvider.System, logger) : null;
        _settings = new LocalSettings(store, logger);
        _debug = new DebugPages(store);
    }

    public Task? TryHandle(HttpContext context) => _gateway?.TryHandle(context) ?? _keys?.TryHandle(context)
        ?? _settings!.TryHandle(context) ?? _debug!.TryHandle(context);

    public Task RunAsync(ServerLoops loops) => _keys?.RunAsync(loops) ?? Task.CompletedTask;

    /// <summary>After <c>etcdctl downgrade enable</c>, the member leaves files that etcd can open.</summary>
    public void Finish()
    {
        if (_store is not { Cluster.DowngradeTarget: not null } store)
        {
            return;
        }

        try
        {
            new EtcdHandback(Path.GetFullPath(store.Options.EffectiveDataDirectory), store.Options.LogDirectory)
                .Write(store.Engine, store.Identity, logger);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or StoreDamageException or DiskException or StoreException)
        {
            logger.CannotHandBack(exception.Message);
        }
    }

    public void Dispose() => _keys?.Dispose();
}
