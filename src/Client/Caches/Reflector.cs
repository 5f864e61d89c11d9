using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>
/// Keeps a cache equal to what the server has: lists once, then watches, and lists again only when the server no longer
/// knows the version that the cache has (client-go, tools/cache/reflector.go).
/// </summary>
internal sealed class Reflector<T>(
    IApiConnection connection, ListRequest request, InformerCache<T> cache, TimeProvider time, ILogger logger)
    where T : KubernetesObject
{
    /// <summary>A server sends a bookmark two seconds before the end of a watch, so here after one second.</summary>
    private const int BarrierWatchSeconds = 3;

    /// <summary>
    /// The minimum timeout of a watch. Jitter makes it up to twice as long, so that watches do not all end together.
    /// </summary>
    private static readonly TimeSpan WatchTimeoutMin = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The first list may be stale, as in client-go, except for pods. A lagging master could give a newly started node
    /// a pod that has ended, and whose successor runs elsewhere.
    /// </summary>
    private readonly string _firstVersion = request.Kind == Pod.Definition ? "" : "0";

    private readonly Backoff _backoff = new(time, request.Kind.ToString());

    /// <summary>Empty before the first list.</summary>
    private string _version = "";

    /// <summary>The server refused <see cref="_version"/>, so that a list has to take the newest.</summary>
    private bool _isVersionLost;

    /// <summary>
    /// The server paginates even lists that may be stale, so nothing is gained by asking for a whole one.
    /// </summary>
    private bool _isPaged;

    /// <summary>The barrier that the cache has to pass next, or has passed last.</summary>
    private long _barrier;

    /// <summary>The version with which the current watch passes that barrier; null if it does not.</summary>
    private long? _barrierVersion;

    private volatile Exception? _failure;

    public RevisionBarriers Barriers { get; } = new();

    /// <summary>Why the cache does not follow the server; null from the moment that another watch is tried.</summary>
    public Exception? Failure => _failure;

    private bool IsBehindBarrier => !Barriers.HasPassed(_barrier);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await Task.Yield();
        while (true)
        {
            (_barrier, CancellationToken replaced) = Barriers.Newest;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, replaced);
            try
            {
                await FollowAsync(either.Token);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // A new barrier waits neither for a quiet watch nor for a backoff.
            }
        }
    }

    private async Task FollowAsync(CancellationToken cancellation)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                if (!isFirst || !await TryWatchToBarrierAsync(cancellation))
                {
                    await ListAsync(cancellation);
                }

                await WatchAsync(cancellation);
            }
            catch (Exception exception)
            {
                cancellation.ThrowIfCancellationRequested();
                Report(exception);
            }

            await Task.Delay(_backoff.Next(), time, cancellation);
        }
    }

    /// <summary>
    /// Spares a large cache another list: reads the server's version, and watches until an event or a bookmark has it.
    /// False if a list is needed after all.
    /// </summary>
    private async Task<bool> TryWatchToBarrierAsync(CancellationToken cancellation)
    {
        if (cache.Objects.List().Count <= ListPages.DefaultSize)
        {
            return false;
        }

        ObjectList<KubernetesObject> one =
            await connection.ListAsync(request with { Options = new ListOptions { Limit = 1 } }, cancellation);
        long version = InformerCache<T>.ParseVersion(one.Metadata.ResourceVersion);
        if (version == 0 || version < cache.Version.Reached)
        {
            return false;
        }

        try
        {
            _barrierVersion = version;
            PassBarrierIfReached();
            await WatchOnceAsync(cancellation);
            return !IsBehindBarrier;
        }
        catch (Exception exception) when (!IsBehindBarrier && MayResume(exception))
        {
            return true;
        }
        finally
        {
            _barrierVersion = null;
        }
    }

    private void PassBarrierIfReached()
    {
        if (cache.Version.Reached >= _barrierVersion)
        {
            Barriers.Pass(_barrier);
        }
    }

    private static bool IsVersionRefused(ApiException exception) =>
        exception.IsExpired
        || exception.Status.Details?.Causes?.Exists(static cause => cause.Reason == "ResourceVersionTooLarge") == true;

    /// <summary>The version of the cache is still valid: the server is only unreachable or busy.</summary>
    private static bool MayResume(Exception exception) =>
        exception is HttpRequestException or ApiException { Code: 429 };

    private async Task ListAsync(CancellationToken cancellation)
    {
        string version = _isVersionLost || IsBehindBarrier ? "" : _version.Length == 0 ? _firstVersion : _version;
        ObjectList<KubernetesObject> list;
        try
        {
            list = await ReadAsync(version, cancellation);
        }
        catch (ApiException exception) when (IsVersionRefused(exception) && version.Length > 0)
        {
            _isVersionLost = true;
            list = await ReadAsync("", cancellation);
        }

        _isVersionLost = false;
        foreach (KubernetesObject item in list.Items)
        {
            Trim(item);
        }

        cache.Replace(list);
        _version = list.Metadata.ResourceVersion;
        Barriers.Pass(_barrier);
    }

    private async Task<ObjectList<KubernetesObject>> ReadAsync(string version, CancellationToken cancellation)
    {
        ListOptions options = request.Options.Clone();
        options.ResourceVersion = version;
        // A whole list at a version can come from the server's cache; pages come from its store.
        int size = _isPaged || version is "" or "0" ? ListPages.DefaultSize : 0;
        (ObjectList<KubernetesObject> list, bool isPaged) =
            await ListPages.ReadAsync(connection, request with { Options = options }, size, cancellation);
        _isPaged |= isPaged && (version == _firstVersion || _version.Length == 0);
        return list;
    }

    /// <summary>Follows changes until the cache has to be filled anew.</summary>
    private async Task WatchAsync(CancellationToken cancellation)
    {
        bool mayContinue = true;
        while (mayContinue)
        {
            try
            {
                mayContinue = await WatchOnceAsync(cancellation);
            }
            catch (Exception exception) when (MayResume(exception) && !cancellation.IsCancellationRequested)
            {
                _failure = exception;
                logger.WatchDelayed(request.Kind.ToString(), exception.Message);
                await Task.Delay(_backoff.Next(), time, cancellation);
            }
        }
    }

    /// <returns>False if the watch ended at once, without an event: then another would, too.</returns>
    private async Task<bool> WatchOnceAsync(CancellationToken cancellation)
    {
        long start = time.GetTimestamp();
        bool isEmpty = true;
        _failure = null;
        try
        {
            await foreach (WatchEvent<KubernetesObject> next in connection.WatchAsync(NextWatch(), cancellation))
            {
                isEmpty = false;
                Trim(next.Object);
                cache.Apply(next);
                _version = next.Object.Metadata.ResourceVersion;
                PassBarrierIfReached();
            }
        }
        catch (IOException exception) when (!cancellation.IsCancellationRequested)
        {
            logger.WatchBroken(request.Kind.ToString(), exception.Message);
        }

        bool isShort = isEmpty && time.GetElapsedTime(start) < TimeSpan.FromSeconds(1);
        if (isShort)
        {
            logger.WatchTooShort(request.Kind.ToString());
        }

        return !isShort;
    }

    /// <summary>For connections that decode in their own way.</summary>
    private void Trim(KubernetesObject value)
    {
        if (request.Decoding.SkipsManagedFields)
        {
            value.Metadata.ManagedFields = null;
        }
    }

    private ListRequest NextWatch()
    {
        ListOptions options = request.Options.Clone();
        options.ResourceVersion = _version;
        options.AllowWatchBookmarks = true;
        options.TimeoutSeconds =
            IsBehindBarrier ? BarrierWatchSeconds : (long)_backoff.Jitter(WatchTimeoutMin).TotalSeconds;
        return request with { Options = options };
    }

    private void Report(Exception exception)
    {
        if (exception is ApiException { IsExpired: true })
        {
            logger.WatchExpired(request.Kind.ToString());
        }
        else
        {
            _failure = exception;
            logger.ReflectorFailed(request.Kind.ToString(), exception.Message);
        }
    }
}
