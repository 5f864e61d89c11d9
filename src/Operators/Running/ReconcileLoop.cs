using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Operators.Running;

/// <summary>Takes the keys of a controller, and calls its reconciler or its finalizers.</summary>
internal sealed class ReconcileLoop<T> : IReconcileLoop
    where T : KubernetesObject, IDescribedKind
{
    /// <summary>A lagging cache explains this many conflicts in a row. More are logged as errors.</summary>
    private const int QuietConflicts = 8;

    /// <summary>A longer delay, such as <see cref="TimeSpan.MaxValue"/>, never ends.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(365_000);

    private readonly IServiceProvider _services;
    private readonly ControllerModel<T> _model;
    private readonly ApiClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ILister<T> _cache;
    private readonly Workqueue<ObjectKey> _queue;
    private readonly OperatorMetrics _metrics;
    private readonly ConcurrentDictionary<ObjectKey, long> _active = new();
    private bool _isLeading;

    public ReconcileLoop(IServiceProvider services, ControllerModel<T> model)
    {
        if (model.Reconciler is null)
        {
            throw new InvalidOperationException($"For<{typeof(T).Name}>() must end with ReconcileWith<…>()");
        }

        (_services, _model) = (services, model);
        _client = services.GetRequiredService<ApiClient>();
        _time = services.GetRequiredService<TimeProvider>();
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger($"Keelson.Operators.{T.Definition.Name}");
        _metrics = services.GetRequiredService<OperatorMetrics>();
        _queue = new Workqueue<ObjectKey>(_time);
        OperatorCaches caches = services.GetRequiredService<OperatorCaches>();
        _cache = caches.For<T>().Lister;
        model.Sources.ForEach(connect => connect(caches, Enqueue));
    }

    public string Name => _model.Name;

    public KindDescription Kind => T.Definition;

    public bool IsLeading => Volatile.Read(ref _isLeading);

    public int Waiting => _queue.Count;

    public IReadOnlyDictionary<ObjectKey, long> Active => _active;

    public async Task RunAsync(CancellationToken term)
    {
        Interlocked.Exchange(ref _isLeading, true);
        foreach (T resource in _cache.List())
        {
            _queue.Add(ObjectKey.Of(resource));
        }

        await new Workers<ObjectKey>(_queue, HandleAsync, NullLogger.Instance).RunAsync(_model.Workers, term);
        Volatile.Write(ref _isLeading, false);
    }

    public void Dispose() => _queue.Dispose();

    /// <summary>A standby would collect keys for ever. Its term begins with all objects.</summary>
    private void Enqueue(ObjectKey key)
    {
        if (IsLeading)
        {
            _queue.Add(key);
        }
    }

    private async Task HandleAsync(ObjectKey key, CancellationToken term)
    {
        // A reconciler that never waits must not hold up the other workers' start, or the renewal of the lease.
        await Task.Yield();
        using IDisposable? hold = _time.Hold();
        if (_cache.Find(key.Namespace, key.Name) is not { } cached)
        {
            ReportToTest(key, failure: null);
            return;
        }

        using Activity? span = ReconcileSpans.Start(this, cached);
        long start = _active[key] = _time.GetTimestamp();
        string outcome = "cancelled";
        try
        {
            ReconcileResult result = await CallAsync((T)cached.Clone(), term);
            outcome = result.Delay is null ? "done" : "requeue";
            ReportToTest(key, failure: null);
            if (result.Delay is { } delay && delay < DelayMax)
            {
                _queue.AddAfter(key, delay);
            }
        }
        catch (ApiException refusal) when (refusal.IsConflict && _queue.CountRetries(key) < QuietConflicts)
        {
            term.ThrowIfCancellationRequested();
            outcome = "conflict";
            _logger.ReconcileConflicted(Kind.Name, key);
            ReportToTest(key, refusal);
            throw;
        }
        catch (Exception exception)
        {
            term.ThrowIfCancellationRequested();
            outcome = "error";
            _logger.ReconcileFailed(exception, Kind.Name, key);
            span?.SetFailure(exception);
            ReportToTest(key, exception);
            throw;
        }
        finally
        {
            _active.TryRemove(key, out _);
            span?.SetTag(OperatorMetrics.ResultTag, outcome);
            _metrics.Record(this, outcome, _time.GetElapsedTime(start));
        }
    }

    private void ReportToTest(ObjectKey key, Exception? failure) =>
        (_time as ITestClock)?.Report($"{Name} for {Kind.Name} {key}", failure);

    private async Task<ReconcileResult> CallAsync(T resource, CancellationToken term)
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();
        return resource.Metadata.DeletionTimestamp is null
            ? await ReconcileAsync(resource, scope.ServiceProvider, term)
            : await FinalizeAsync(resource, scope.ServiceProvider, term);
    }

    private async Task<ReconcileResult> ReconcileAsync(T resource, IServiceProvider scope, CancellationToken term)
    {
        List<string> present = resource.Metadata.Finalizers ?? [];
        T? guarded = _model.Finalizers.Keys.All(present.Contains)
            ? resource
            : await SetFinalizersAsync(resource, present.Union(_model.Finalizers.Keys), term);
        return guarded is null ? ReconcileResult.Done : await _model.Reconciler!(scope).ReconcileAsync(guarded, term);
    }

    private async Task<ReconcileResult> FinalizeAsync(T cached, IServiceProvider scope, CancellationToken term)
    {
        foreach ((string name, Func<IServiceProvider, IFinalizer<T>> finalizer) in _model.Finalizers)
        {
            // The cache may not show yet that this finalizer is done.
            if (await FindWithFinalizerAsync(cached, name, term) is not { } resource)
            {
                continue;
            }

            if (await finalizer(scope).FinalizeAsync(resource, term) is { Delay: not null } unfinished)
            {
                return unfinished;
            }

            // The finalizer may have written the object.
            if (await FindWithFinalizerAsync(cached, name, term) is { } latest)
            {
                await SetFinalizersAsync(latest, latest.Metadata.Finalizers!.Where(other => other != name), term);
            }
        }

        return ReconcileResult.Done;
    }

    private async Task<T?> FindWithFinalizerAsync(T cached, string name, CancellationToken term) =>
        cached.Metadata.Finalizers?.Contains(name) == true
        && await _client.FindAsync<T>(cached.Metadata.Namespace, cached.Metadata.Name, term) is { } found
        && found.Metadata.Uid == cached.Metadata.Uid && found.Metadata.Finalizers?.Contains(name) == true
            ? found
            : null;

    /// <summary>A patch, because an update would drop the fields that the class lacks. Null if it is gone.</summary>
    private async Task<T?> SetFinalizersAsync(T resource, IEnumerable<string> names, CancellationToken term)
    {
        var metadata = new JsonObject
        {
            ["resourceVersion"] = resource.Metadata.ResourceVersion,
            ["finalizers"] = new JsonArray([.. names.Select(static name => (JsonNode)name)]),
        };
        byte[] patch = Encoding.UTF8.GetBytes(new JsonObject { ["metadata"] = metadata }.ToJsonString());
        try
        {
            return await _client.PatchAsync(resource, patch, PatchType.Merge, term);
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            return null;
        }
    }
}
