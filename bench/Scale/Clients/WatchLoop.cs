using System.Buffers;
using System.Diagnostics;
using System.Net;
using Keelson.Bench.Scale.Wire;
using Keelson.Objects.MetaV1;

namespace Keelson.Bench.Scale.Clients;

/// <summary>
/// Sends the requests of a reflector (client-go, tools/cache/reflector.go), but keeps no objects: it lists, watches
/// from the last version that it saw, and lists again when a watch fails.
/// </summary>
/// <param name="path">Of a collection, with or without selectors.</param>
internal sealed class WatchLoop(ApiSession session, string path)
{
    private const int TimeoutSecondsMin = 300;

    private static readonly TimeSpan BackoffMin = TimeSpan.FromSeconds(0.8);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BackoffReset = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ShortWatch = TimeSpan.FromSeconds(1);

    private readonly string _query = path + (path.Contains('?', StringComparison.Ordinal) ? '&' : '?');
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _version;
    private TimeSpan _backoff = BackoffMin;
    private long _backedOffAt;
    private bool _isOpen;
    private Status? _error;

    /// <summary>Gets each object that is listed, added, modified or deleted.</summary>
    public Action<ReadOnlySpan<byte>>? OnObject { get; init; }

    /// <summary>The first list asks for the newest version instead of any.</summary>
    public bool StartsConsistent { get; init; }

    /// <summary>Completes after the first list.</summary>
    public Task Synced => _synced.Task;

    public async Task RunAsync(CancellationToken stop)
    {
        session.Traffic.WantedWatches.Add();
        try
        {
            bool mustList = true;
            while (!stop.IsCancellationRequested)
            {
                mustList = (mustList && !await ListAsync(stop)) || await WatchAsync(stop);
                await Task.Delay(NextBackoff(), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            session.Traffic.WantedWatches.Add(-1);
        }
    }

    private async Task<bool> ListAsync(CancellationToken stop)
    {
        // A relist asks for no pages, so that the watch cache can serve it.
        string paged = _query + "limit=500";
        (long? version, int code) = Synced.IsCompleted
            ? await session.ListAsync(_query + "limit=0", _version, OnObject, stop)
            : await session.ListAsync(paged, StartsConsistent ? null : 0, OnObject, stop);
        if ((HttpStatusCode)code is HttpStatusCode.Gone or HttpStatusCode.GatewayTimeout)
        {
            // The version is too old or too new for this server.
            (version, _) = await session.ListAsync(paged, null, OnObject, stop);
        }

        _version = version ?? _version;
        session.Traffic.Relists.Add(version is null || _synced.TrySetResult() ? 0 : 1);
        return version is not null;
    }

    /// <summary>Watches until that fails. A broken connection ends a watch as its timeout does.</summary>
    /// <returns>Whether the next attempt must list. It need not if the server was only down or busy.</returns>
    private async Task<bool> WatchAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            (long began, long from) = (Stopwatch.GetTimestamp(), _version);
            int seconds = Random.Shared.Next(TimeoutSecondsMin, 2 * TimeoutSecondsMin);
            string query = $"watch=true&allowWatchBookmarks=true&resourceVersion={from}&timeoutSeconds={seconds}";
            Exchange watch = new(HttpMethod.Get, _query + query) { Progress = Receive };
            await session.SendAsync(watch, stop);
            SetOpen(false);
            if (Interlocked.Exchange(ref _error, null) is { } status)
            {
                session.RecordError(path, status.Code, status.Message);
                return status.Code != (int)HttpStatusCode.TooManyRequests;
            }

            if (!watch.IsSuccess)
            {
                session.RecordFailure(watch, stop);
            }

            if (watch.Code != (int)HttpStatusCode.OK
                || (_version == from && Stopwatch.GetElapsedTime(began) < ShortWatch))
            {
                return watch.Code is not (0 or (int)HttpStatusCode.TooManyRequests);
            }
        }

        return false;
    }

    private void SetOpen(bool isOpen)
    {
        if (Interlocked.Exchange(ref _isOpen, isOpen) != isOpen)
        {
            session.Traffic.OpenWatches.Add(isOpen ? 1 : -1);
        }
    }

    private void Receive(Exchange watch)
    {
        if (!watch.IsSuccess)
        {
            return;
        }

        SetOpen(true);
        ReadOnlySequence<byte> rest = new(watch.Body.WrittenMemory);
        while (_error is null && session.Format.TryReadFrame(ref rest, out ReadOnlySequence<byte> frame))
        {
            Handle(frame.FirstSpan);
        }

        watch.Body.KeepLast((int)rest.Length);
        if (_error is not null)
        {
            session.Cancel(watch);
        }
    }

    private void Handle(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> item = session.Format.ReadEvent(frame, out ReadOnlySpan<byte> type);
        if (type.SequenceEqual("ERROR"u8))
        {
            _error = session.Format.Decode<Status>(item);
            return;
        }

        _version = session.Format.VersionOf(item);
        if (!type.SequenceEqual("BOOKMARK"u8))
        {
            session.Traffic.Events.Add();
            OnObject?.Invoke(item);
        }
    }

    private TimeSpan NextBackoff()
    {
        TimeSpan delay = Stopwatch.GetElapsedTime(_backedOffAt) > BackoffReset ? BackoffMin : _backoff;
        _backedOffAt = Stopwatch.GetTimestamp();
        _backoff = delay * 2 < BackoffMax ? delay * 2 : BackoffMax;
        return delay * (1 + Random.Shared.NextDouble());
    }
}
