using Keelson.Client.Events;
using Keelson.Client.Queues;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Loop;

/// <summary>
/// Runs a controller: takes a key, makes sure that the caches show what was last written for it, plans, and carries the
/// plan out.
/// </summary>
internal sealed class ControllerLoop : IAsyncDisposable
{
    private const int Workers = 5;

    /// <summary>
    /// A key that waits for its writes to reach the caches is normally requeued by their watch events. This delay is
    /// the fallback for events that queue only other keys.
    /// </summary>
    private static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(1);

    /// <summary>No event tells that an outage is over, and the rate limit would grow to the outage's length.</summary>
    private static readonly TimeSpan OutageDelayMax = TimeSpan.FromSeconds(15);

    private readonly string _name;
    private readonly Workqueue<ObjectKey> _queue;
    private readonly Watches _watches;
    private readonly OwnWrites _ownWrites;
    private readonly IController _controller;
    private readonly ApiClient _client;
    private readonly PlanClock _clock;
    private readonly PlanPacing _pacing;
    private readonly QueryRunner _queries;
    private readonly PlanExecutor _executor;
    private readonly EventRecorder _recorder;
    private readonly ControllerServices _services;

    /// <param name="name">The name of the controller and its service account.</param>
    /// <param name="create">Creates the controller.</param>
    /// <param name="services">Shared with other controllers.</param>
    public ControllerLoop(string name, Func<Watches, IController> create, ControllerServices services)
    {
        _name = name;
        _services = services;
        _queue = new Workqueue<ObjectKey>(services.Time)
        {
            Metrics = services.Meter is null ? null : new(services.Meter, name, services.Time),
        };
        _watches = new Watches(services.Informers, _queue, services.Kinds);
        _ownWrites = new OwnWrites(_watches);
        _controller = create(_watches);
        _clock = new PlanClock(services.Time);
        _pacing = new PlanPacing(services.Time);
        ApiClient client = _client = services.ClientOf(name);
        _recorder = new EventRecorder(
            client, new EventSource { Component = _controller.EventSource ?? name }, services.Time, services.Logger);
        _queries = new QueryRunner(client);
        _executor = new PlanExecutor(client.IgnoringResponses(), _recorder);
    }

    /// <summary>Runs until cancelled. Changes between runs stay queued for the next run.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await _watches.WaitForSyncAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => WorkAsync(stop)));
    }

    public async ValueTask DisposeAsync()
    {
        _queue.Dispose();
        await _recorder.DisposeAsync();
    }

    private async Task WorkAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            ObjectKey key;
            try
            {
                key = await _queue.TakeAsync(stop);
            }
            catch (OperationCanceledException)
            {
                return;
            }

            await HandleAsync(key, stop);
            _queue.Done(key);
        }
    }

    private async Task HandleAsync(ObjectKey key, CancellationToken stop)
    {
        if (_pacing.DelayOf(key) is { } delay)
        {
            _queue.AddAfter(key, delay);
            return;
        }

        try
        {
            await _ownWrites.SettleAsync(key, write => _executor.ReadVersionAsync(
                write.Target.Kind, write.Target.Metadata.Namespace, stop));
            if (_ownWrites.HaveArrived(key))
            {
                await PlanAsync(key, stop);
            }
            else
            {
                _queue.AddAfter(key, RequeueDelay);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            _queue.Add(key);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            _services.Logger.ServerAway(_name, key.ToString(), exception.Message);
            _queue.AddAfter(key, RequeueDelay);
        }
        catch (Exception exception)
        {
            _services.Logger.PlanFailed(exception, _name, key.ToString());
            Retry(key, isOutage: ApiException.IsTransient(exception));
        }
    }

    private void Retry(ObjectKey key, bool isOutage)
    {
        _queue.AddRateLimited(key);
        if (isOutage)
        {
            _queue.AddAfter(key, OutageDelayMax);
        }
    }

    private async Task PlanAsync(ObjectKey key, CancellationToken stop)
    {
        await _controller.MeasureAsync(key, _client, stop);
        Plan first = _clock.PlanFor(_controller, key);
        _pacing.Record(key, first);
        Plan plan = await _queries.RunAsync(first, stop);
        List<(Write Write, long Version)> written = [];
        Outcome outcome;
        try
        {
            outcome = await _executor.RunAsync(plan, written, stop);
        }
        finally
        {
            _ownWrites.Record(key, written);
        }

        stop.ThrowIfCancellationRequested();
        if (outcome == Outcome.Lost)
        {
            _services.Logger.ServerAway(_name, key.ToString(), "the connection broke");
            _queue.AddAfter(key, RequeueDelay);
            return;
        }

        if (outcome is Outcome.Outdated or Outcome.Refused or Outcome.Unavailable)
        {
            Retry(key, isOutage: outcome == Outcome.Unavailable);
            // That pause grows to a quarter of an hour, and deadlines and periodic work cannot wait for it.
            if (plan.RequeueAfter is { } due)
            {
                _queue.AddAfter(key, due > RequeueDelay ? due : RequeueDelay);
            }

            return;
        }

        _queue.Forget(key);
        // Requeue after writes: a written object may be deleted before the cache has seen it, and then no event comes.
        TimeSpan? again = written.Count > 0 && !(plan.RequeueAfter < RequeueDelay) ? RequeueDelay : plan.RequeueAfter;
        if (again is { } delay)
        {
            _queue.AddAfter(key, delay);
        }
    }
}
