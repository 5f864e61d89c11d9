using System.Threading.Channels;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>
/// One APIService as long as its spec stays the same: checks its server periodically, and writes the result to the
/// status. Each has a loop of its own, so a server that hangs delays no other.
/// </summary>
internal sealed class RemoteApi
{
    /// <summary>Upstream's interval between checks.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>The backoff between checks while the server does not respond.</summary>
    private static readonly ExponentialBackoff RetryDelay = new(RetryDelays.UntilOthersAct, Interval);

    private readonly APIService _service;
    private readonly AggregationServices _services;
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);
    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RemoteRoute _unavailable;
    private readonly Lock _logLock = new();
    private volatile RemoteRoute _route;
    private Availability? _logged;
    private bool _isStopped;

    public RemoteApi(APIService service, AggregationServices services)
    {
        (_service, _services) = (service, services);
        _route = _unavailable = new RemoteRoute(
            RemoteResources.Of(service.Spec, null),
            services.CreateClient(service.Spec),
            $"{Reference.Name}.{Reference.Namespace}.svc",
            []);
    }

    public RemoteRoute Route => _route;

    /// <summary>Completes when route and status show the first check.</summary>
    public Task FirstCheck => _checked.Task;

    public ServiceReference Reference => _service.Spec.Service!;

    public bool IsFor(APIService service) =>
        service.Metadata.Uid == _service.Metadata.Uid && service.Spec.DeepEquals(_service.Spec);

    /// <summary>Checks again soon.</summary>
    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>Ends the loop after the check that is running.</summary>
    public void Stop()
    {
        _wake.Writer.TryComplete();
        lock (_logLock)
        {
            _isStopped = true;
            _services.Logger.Recovered(nameof(ApiLogMessages.ApiUnavailable), _service.Metadata.Name);
        }
    }

    /// <param name="checkedOnce">Called when <see cref="Route"/> may have changed.</param>
    /// <param name="stop">Cancels the loop at once.</param>
    public async Task RunAsync(Action checkedOnce, CancellationToken stop)
    {
        using HttpMessageInvoker client = _unavailable.Client;
        await using ITimer timer =
            _services.Time.CreateTimer(_ => Wake(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        TimeSpan delay = RetryDelay.First;
        try
        {
            await foreach (bool _ in _wake.Reader.ReadAllAsync(stop))
            {
                Availability? found = await CheckAsync(stop);
                checkedOnce();
                Log(found);
                bool isWritten = found is not null && await WriteStatusAsync(found, stop);
                _checked.TrySetResult();
                bool isSettled = isWritten && found!.Reason != "FailedDiscoveryCheck";
                timer.Change(isSettled ? Interval : delay, Timeout.InfiniteTimeSpan);
                delay = isSettled ? RetryDelay.First : RetryDelay.After(delay);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The server is stopping.
        }
    }

    /// <summary>Null if the store does not respond; the route stays then.</summary>
    private async Task<Availability?> CheckAsync(CancellationToken stop)
    {
        if (await new ServiceLookup(_services.Storage).FindAsync(Reference, stop) is not { } endpoints)
        {
            return null;
        }

        RemoteRoute candidates = _unavailable with { Authorities = endpoints.Authorities };
        (_route, Availability found) = endpoints.Authorities.Count == 0
            ? (_unavailable, Availability.Failed(endpoints.Reason, endpoints.Message))
            : await RemoteCheck.RunAsync(_service.Spec, candidates, _route.Version, _services.Time, stop);
        return found;
    }

    private async Task<bool> WriteStatusAsync(Availability found, CancellationToken stop)
    {
        ApiResult<WriteResult> written = await _services.Writer.UpdateAsync(
            stored =>
            {
                var service = (APIService)stored.Clone();
                bool hasChanged = IsFor(service) && !found.IsIn(service);
                return hasChanged ? found.SetIn(service, _services.Time.GetUtcNow()) : service;
            },
            new WriteRequest(_services.Kinds.Find(APIService.Definition), "", _service.Metadata.Name)
            {
                Subresource = "status",
                User = UserInfo.Server,
                Cancellation = stop,
            });
        return written.IsOK;
    }

    /// <summary>Each server logs what it finds itself, whichever of them writes the status.</summary>
    private void Log(Availability? found)
    {
        lock (_logLock)
        {
            if (_isStopped || found is null || found == _logged)
            {
                return;
            }

            _logged = found;
            if (found == Availability.Passed)
            {
                _services.Logger.Recovered(nameof(ApiLogMessages.ApiUnavailable), _service.Metadata.Name);
            }
            else
            {
                _services.Logger.ApiUnavailable(_service.Metadata.Name, found.Message);
            }
        }
    }
}
