using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;
using IPEndPoint = System.Net.IPEndPoint;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>Wires up the parts that allocate service addresses, and runs their background work.</summary>
internal sealed class ServiceAddresses : IAsyncDisposable
{
    /// <summary>A third of the TTL of a server's lease.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(60);

    /// <summary>If the store is unreachable, the server stops without deregistering; its lease then expires.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly ServiceWriter _writer;
    private readonly IPAddressRecords _records;
    private readonly DefaultRange _range;
    private readonly ServiceRepair _repair;
    private readonly ServerLeases _servers;
    private readonly Func<ObjectWriter, KubernetesService> _createService;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Task _running = Task.CompletedTask;

    public ServiceAddresses(
        AddressOptions options, IKeyValueStore store, ServedKinds kinds, TimeProvider time, ILogger logger)
    {
        var storage = new ObjectStorage(store, time) { Transformer = options.Transformer };
        var lifecycle = new ObjectLifecycle(time, options.Random);
        var services = new StoredObjects<Service>(storage, kinds, lifecycle);
        var addresses = new StoredObjects<IPAddress>(storage, kinds, lifecycle);
        _records = new IPAddressRecords(storage, addresses);
        _range = new DefaultRange(new(storage, kinds, lifecycle), options.Ranges, time, logger);
        _writer = new ServiceWriter(storage, _records);
        var allocator =
            new ServiceAllocator(storage, _records, _range, options.Random) { NodePorts = options.NodePorts };
        _repair = new ServiceRepair(storage, _records, allocator, _writer, logger)
        {
            Services = services,
            Addresses = addresses,
        };
        _servers = new ServerLeases(store);
        _createService = writer =>
            new(writer, services, new(storage, kinds, lifecycle), new(storage, kinds, lifecycle));
        _time = time;
        _logger = logger;
        Plugins = [allocator, new AddressProtection(services)];
    }

    /// <summary>The admission plugins that allocate and protect addresses.</summary>
    public IReadOnlyList<IAdmissionPlugin> Plugins { get; }

    public IClaimWriter Writer => _writer;

    /// <summary>Returns where other networks reach this server; null if only at its own address.</summary>
    public Func<System.Net.IPAddress?>? FindPublicAddress { get; init; }

    /// <summary>Gets this server's address and those of all live servers, whenever they have been read.</summary>
    public Action<IPEndPoint, IReadOnlyList<IPEndPoint>>? ServersRead { get; init; }

    /// <summary>
    /// Creates the default ServiceCIDR and repairs stored services; must finish before requests are served.
    /// </summary>
    /// <exception cref="IOException">The store did not respond in time.</exception>
    public async Task StartAsync(CancellationToken stopping)
    {
        using var limit = new CancellationTokenSource(ProgressTimeout, _time);
        await using CancellationTokenRegistration stop = stopping.Register(limit.Cancel);
        try
        {
            while (await TryStartAsync(limit) is not null)
            {
                await Task.Delay(RetryDelays.UntilReady, _time, limit.Token);
            }
        }
        catch (OperationCanceledException exception) when (!stopping.IsCancellationRequested)
        {
            throw new IOException("the store does not respond: services cannot get their addresses", exception);
        }
    }

    /// <summary>Makes this server an endpoint of the service "kubernetes" while it can serve.</summary>
    public async Task AnnounceAsync(IPEndPoint own, ObjectWriter writer, Func<bool> canServe)
    {
        KubernetesService service = _createService(writer);
        ServersRead?.Invoke(own, []);
        Task RenewAsync() => canServe() ? ReconcileAsync(own, service) : Task.CompletedTask;
        await RenewAsync();
        _running = RunAsync(RenewAsync, service);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _writer.Dispose();
        _stop.Dispose();
    }

    private async ValueTask<StatusError?> TryStartAsync(CancellationTokenSource limit) =>
        await _range.EnsureAsync(limit.Token)
        ?? await _records.FinishAllAsync(limit.Token)
        ?? await _repair.AdoptAsync(() => limit.CancelAfter(ProgressTimeout), limit.Token);

    private async Task RunAsync(Func<Task> renew, KubernetesService service)
    {
        using var timer = new PeriodicTimer(Interval, _time.WithAlignedTicks());
        try
        {
            while (await timer.WaitForNextTickAsync(_stop.Token))
            {
                await renew();
            }
        }
        catch (OperationCanceledException)
        {
            await TryAsync(
                async limit => (await _servers.LeaveAsync(limit)).Value is { } others
                    ? await service.EnsureAsync(others, limit)
                    : null,
                LeaveTimeout,
                CancellationToken.None);
        }
    }

    /// <summary>Failures are retried in the next interval.</summary>
    private async Task ReconcileAsync(IPEndPoint own, KubernetesService service)
    {
        service.Own = (own.Address, FindPublicAddress?.Invoke());
        StatusError? error = await TryAsync(
            async limit =>
            {
                ApiResult<List<IPEndPoint>> live = await _servers.RenewAsync(own, limit);
                if (live.IsOK)
                {
                    ServersRead?.Invoke(own, live.Value);
                }

                return live.Error
                    ?? await _range.EnsureAsync(limit)
                    ?? await _records.FinishAllAsync(limit)
                    ?? await service.EnsureAsync(live.Value!, limit);
            },
            Interval,
            _stop.Token);
        if (error is null)
        {
            _logger.Recovered(nameof(ApiLogMessages.KubernetesServiceNotKept));
        }
        else if (!_stop.IsCancellationRequested)
        {
            _logger.KubernetesServiceNotKept(error.Message);
        }
    }

    private async Task<StatusError?> TryAsync(
        Func<CancellationToken, Task<StatusError?>> work, TimeSpan timeout, CancellationToken stop)
    {
        using var deadline = new CancellationTokenSource(timeout, _time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stop);
        try
        {
            return await work(limit.Token);
        }
        catch (OperationCanceledException)
        {
            return StatusErrors.Timeout("the store did not respond in time");
        }
    }
}
