using Keelson.ApiServer.Pipeline;
using Keelson.ApiServer.Pipeline.Stages;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer;

/// <summary>
/// Everything between a request and the store. It opens no socket, and takes all timestamps and timers from the given
/// clock, so that it also runs in simulations.
/// </summary>
internal sealed class ApiServerCore : IAsyncDisposable
{
    /// <summary>How long a start with an unhealthy KMS plugin waits before it listens all the same.</summary>
    private static readonly TimeSpan DegradedStartDelay = TimeSpan.FromSeconds(3);

    /// <summary>How much longer the start waits if no object has needed the plugin, which is then only slow.</summary>
    private static readonly TimeSpan SlowStartDelay = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _stop = new();
    private readonly ServerLoops _loops;
    private readonly ServerContext _context;
    private readonly StorageStage _storage;
    private readonly AuthorizationStage _authorization;
    private readonly AdmissionStage _admission;
    private readonly FilterStage _filters;
    private readonly HandlerStage _handlers;
    private Task _running = Task.CompletedTask;
    private Task _initializing = Task.CompletedTask;

    /// <summary>Each stage is built from those before it.</summary>
    private ApiServerCore(
        ApiServerOptions options, IKeyValueStore store, HttpServer server, TimeProvider time, ILogger logger)
    {
        _loops = new ServerLoops(time, logger, _stop.Token);
        _context = new ServerContext(options, time, logger);
        _storage = new StorageStage(_context, store);
        _authorization = new AuthorizationStage(_context, _storage);
        _admission = new AdmissionStage(_context, _storage, _authorization);
        _filters = new FilterStage(_context, _storage, _authorization, _admission.Writer);
        _handlers = new HandlerStage(_context, _storage, _authorization, _admission, _filters);
        Application = new ApiApplication(_handlers.Dispatcher, _filters.Access, _filters.Limits, server, logger)
        {
            Metrics = _filters.Metrics,
            Gate = _filters.Gate,
            Machines = _authorization.Guard,
            Heartbeats = new(time),
            Features = _context.Features,
            Audit = _filters.Audit,
            Flows = _filters.Flows.Control,
            Time = time,
            RequestTimeout = options.RequestTimeout,
        };
    }

    /// <summary>The served kinds; they can change while the server runs.</summary>
    public KindCatalog Kinds => _storage.Kinds;

    public KubernetesVersion Version => _context.Features.Current.Version;

    /// <inheritdoc cref="Registry.Versions.ClusterVersion.Outdated"/>
    public Task Outdated => _storage.Version.Outdated;

    public WatchCache.Cacher Cacher => _storage.Cacher;

    public System.Diagnostics.Metrics.Meter Meter => _context.Meter;

    public Transport.Tunnels.NodeTunnels Tunnels => _context.Nodes.Tunnels;

    public ObjectWriter Writer => _admission.Writer;

    /// <summary>Handles requests, whichever way they come.</summary>
    public ApiApplication Application { get; }

    /// <param name="options">The options about sockets are ignored.</param>
    /// <param name="store">Holds all of the server's state.</param>
    /// <param name="server">Says when to stop, and how much memory responses may take.</param>
    /// <exception cref="IOException">The store does not respond.</exception>
    /// <exception cref="FormatException">A file that the options name is invalid.</exception>
    public static async Task<ApiServerCore> StartAsync(
        ApiServerOptions options, IKeyValueStore store, HttpServer server, TimeProvider time, ILogger logger)
    {
        var core = new ApiServerCore(options, store, server, time, logger);
        try
        {
            await core.StartAsync();
            return core;
        }
        catch (IOException exception) when (core._storage.Encryption.LastError is { } error)
        {
            await core.DisposeAsync();
            throw new IOException(
                $"the start needs objects that cannot be decrypted or encrypted ({error}): the file of "
                + "--encryption-provider-config must have all keys that are in use, and its plugins must run",
                exception);
        }
        catch
        {
            await core.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="ApiServerNode.AddNode"/>
    public void AddNode(string name, Func<byte[]> summarize) => _handlers.Nodes.Summaries[name] = summarize;

    /// <inheritdoc cref="ApiServerNode.ReloadKeysAsync"/>
    public async Task ReloadKeysAsync()
    {
        _storage.Encryption.ReloadOwn();
        _context.Options.Certificates?.Reload();
        _filters.Signer.Use(_context.Keys.LoadTokenKeys());
        await _filters.Trust.WriteAsync(_stop.Token);
    }

    /// <summary>Makes this server an endpoint of the service "kubernetes", once it is known where it listens.</summary>
    public Task AnnounceAsync(System.Net.IPEndPoint own) =>
        _admission.Addresses.AnnounceAsync(own, Writer, () => _filters.Gate.IsOpen);

    public async ValueTask DisposeAsync()
    {
        await _admission.Addresses.DisposeAsync();
        await _stop.CancelAsync();
        await _initializing;
        await _running;
        await _storage.Cacher.DisposeAsync();
        await _handlers.DisposeAsync();
        await _filters.DisposeAsync();
        _admission.Dispose();
        _context.Nodes.Dispose();
        _context.Meter.Dispose();
        _stop.Dispose();
    }

    private async Task StartAsync()
    {
        bool isHealthy = await _storage.Encryption.StartAsync();
        _running = Task.WhenAll(
            _storage.Encryption.RunAsync(_loops),
            _admission.Definitions.RunAsync(Writer, _handlers.Aggregator.Registered, _stop.Token));
        // Requests are served once RBAC has been read, so what else they need begins before it.
        _storage.Cacher.Start(
            _admission.Quotas.Listener,
            _admission.Dynamic.Listener,
            _admission.Topologies,
            _filters.Flows.Listener,
            _authorization.Nodes,
            _authorization.Machines,
            _authorization.Rbac,
            _handlers.Aggregator,
            _admission.Definitions.Catalog);
        if (isHealthy)
        {
            await InitializeAsync(_stop.Token);
            return;
        }

        // The objects that a start needs may be encrypted. Until the plugin is back, the gate tells clients so.
        _initializing = _loops.RunAsync(InitializeAsync);
        await _initializing.WaitAtMost(DegradedStartDelay, _context.Time);
        if (_storage.Encryption.LastError is null)
        {
            await _initializing.WaitAtMost(SlowStartDelay, _context.Time);
        }
    }

    private async Task InitializeAsync(CancellationToken stopping)
    {
        await _storage.Version.StartAsync(stopping);

        // Some default roles belong to these namespaces.
        bool isComplete = await SystemObjects.CreateAsync(Writer, _storage.BuiltIn, _context.Time, stopping);
        await _admission.Addresses.StartAsync(stopping);
        await _filters.Access.StartAsync(stopping);
        await Task.WhenAll(_filters.Trust.WriteAsync(stopping), _filters.Flows.RestoreAsync(stopping));
        await _authorization.Nodes.PrepareAsync(_context.Time, stopping);
        _filters.Gate.Open();
        _running = Task.WhenAll(
            _running,
            isComplete
                ? Task.CompletedTask
                : _loops.RunAsync(
                    stop => SystemObjects.TrackTokensAsync(Writer, _storage.BuiltIn, _context.Time, stop)),
            _loops.RunAsync(stop => _storage.Version.RunAsync(_filters.Access.AddRolesAsync, stop)),
            _authorization.RunAsync(_loops),
            _filters.Flows.RunAsync(_loops),
            _loops.RunAsync(stop => _filters.Limits.RunAsync(_context.Time, stop)),
            _loops.RunAsync(stop => _storage.Counts.RunAsync(_context.Time, stop)),
            _loops.RunAsync(_storage.Compactor.RunAsync),
            _loops.RunAsync(KeepChangeLogAsync),
            _loops.RunAsync(stop => _filters.Trust.RunAsync(_context.Time, stop)),
            _admission.Dynamic.RunAsync(Writer, _loops),
            _filters.Audit is null ? Task.CompletedTask : _loops.RunAsync(_filters.Audit.RunAsync));
    }

    private async Task KeepChangeLogAsync(CancellationToken stopping)
    {
        if (_storage.ChangeLog is { } trimmer)
        {
            await trimmer.RunAsync(stopping);
        }
        else if (_context.Options.History is { } turnedOff)
        {
            await ChangeLog.ChangeLogTrimmer.ClearAsync(_storage.Store, turnedOff, _context.Time, stopping);
        }
    }
}
