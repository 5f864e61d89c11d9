using Keelson.Client;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Context;

/// <summary>
/// Serves a node's periodic reads of single objects from one watch for each. Without a working watch a read goes to the
/// API server and starts one, so failures need no retries of their own, and watches return as spread out as the reads.
/// </summary>
internal sealed class ObjectWatches(ApiClient client, TimeProvider time) : IAsyncDisposable
{
    /// <summary>With jitter up to twice as long. Also limits how stale a watch that hangs can get.</summary>
    private static readonly TimeSpan LifetimeMin = TimeSpan.FromMinutes(10);

    /// <summary>After this time without a read, the pods that needed the object are gone.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<(KindDescription, ObjectKey), Watch> _watches = [];
    private readonly Backoff _jitter = new(time, nameof(ObjectWatches));

    /// <summary>The current state of an object that was read before; null if it is gone. It is shared.</summary>
    /// <param name="known">No older state is returned from a watch.</param>
    public async Task<T?> RefreshAsync<T>(T known, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        var key = ObjectKey.Of(known);
        lock (_lock)
        {
            if (_watches.TryGetValue((T.Definition, key), out Watch? watch) && !watch.Stop.IsCancellationRequested
                && watch.Latest is T latest && VersionOf(latest) >= VersionOf(known))
            {
                TimeSpan left = watch.Lifetime - time.GetElapsedTime(watch.StartedAt);
                watch.Stop.CancelAfter(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, IdleMax.Ticks)));
                return latest;
            }
        }

        T? found = await client.FindAsync<T>(key.Namespace, key.Name, cancellation);
        if (found is not null)
        {
            Start(T.Definition, key);
        }

        return found;
    }

    /// <summary>Ends all watches, for when they may hang on a dead connection.</summary>
    public async Task ResetAsync()
    {
        Watch[] all;
        lock (_lock)
        {
            all = [.. _watches.Values];
            _watches.Clear();
        }

        Array.ForEach(all, static watch => watch.Stop.Cancel());
        await Task.WhenAll(all.Select(static watch => watch.Running));
        Array.ForEach(all, static watch => watch.Stop.Dispose());
    }

    public async ValueTask DisposeAsync() => await ResetAsync();

    private static long VersionOf(KubernetesObject value) =>
        long.TryParse(value.Metadata.ResourceVersion, CultureInfo.InvariantCulture, out long version) ? version : 0;

    private void Start(KindDescription kind, ObjectKey key)
    {
        lock (_lock)
        {
            if (!_watches.ContainsKey((kind, key)))
            {
                var watch = new Watch(new(IdleMax, time), time.GetTimestamp(), _jitter.Jitter(LifetimeMin));
                _watches[(kind, key)] = watch;
                watch.Running = RunAsync(kind, key, watch);
            }
        }
    }

    private async Task RunAsync(KindDescription kind, ObjectKey key, Watch watch)
    {
        await Task.Yield();

        // Without a resource version, the first event is the current state.
        var options = new ListOptions
        {
            FieldSelector = FieldSelectorText.OfName(key.Name),
            TimeoutSeconds = (long)watch.Lifetime.TotalSeconds,
        };
        try
        {
            await foreach (WatchEvent<KubernetesObject> next in client.Connection.WatchAsync(
                new ListRequest(kind) { Namespace = key.Namespace, Options = options }, watch.Stop.Token))
            {
                watch.Latest = next.Type is WatchEventType.Added or WatchEventType.Modified ? next.Object : null;
            }
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The next read goes to the API server, and reports what is wrong.
        }

        lock (_lock)
        {
            if (ReferenceEquals(_watches.GetValueOrDefault((kind, key)), watch))
            {
                _watches.Remove((kind, key));
                watch.Stop.Dispose();
            }
        }
    }

    private sealed record Watch(CancellationTokenSource Stop, long StartedAt, TimeSpan Lifetime)
    {
        public Task Running { get; set; } = Task.CompletedTask;

        /// <summary>Null before the first event, and while the object is missing or cannot be decoded.</summary>
        public KubernetesObject? Latest { get; set; }
    }
}
