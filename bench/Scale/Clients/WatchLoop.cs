using System.Buffers;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Net;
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

    /// <summary>With zero-byte reads, a quiet watch holds no buffer.</summary>
    private static readonly StreamPipeReaderOptions Reading = new(bufferSize: 1 << 16, useZeroByteReads: true);

    private readonly string _query = path + (path.Contains('?', StringComparison.Ordinal) ? '&' : '?');
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _version;
    private TimeSpan _backoff = BackoffMin;
    private long _backedOffAt;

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
            while (true)
            {
                mustList = await ListAndWatchAsync(mustList, stop);
                await Task.Delay(NextBackoff(), stop);
            }
        }
        finally
        {
            session.Traffic.WantedWatches.Add(-1);
        }
    }

    /// <returns>Whether the next attempt must list. It need not if the server was only down or busy.</returns>
    private async Task<bool> ListAndWatchAsync(bool mustList, CancellationToken stop)
    {
        try
        {
            if (mustList)
            {
                await ListAsync(stop);
                mustList = false;
            }

            while (!mustList)
            {
                mustList = !await WatchAsync(stop);
            }

            return true;
        }
        catch (Exception error) when (ApiSession.IsTransient(error))
        {
            stop.ThrowIfCancellationRequested();
            session.Traffic.RecordError(path, error);
            return mustList || error is not HttpRequestException { StatusCode: null or HttpStatusCode.TooManyRequests };
        }
    }

    private async Task ListAsync(CancellationToken stop)
    {
        string paged = _query + "limit=500";
        try
        {
            // A relist asks for no pages, so that the watch cache can serve it.
            _version = Synced.IsCompleted
                ? await session.ListAsync(_query + "limit=0", _version, OnObject, stop)
                : await session.ListAsync(paged, StartsConsistent ? null : 0, OnObject, stop);
        }
        catch (HttpRequestException error)
            when (error.StatusCode is HttpStatusCode.Gone or HttpStatusCode.GatewayTimeout)
        {
            // The version is too old or too new for this server.
            _version = await session.ListAsync(paged, null, OnObject, stop);
        }

        session.Traffic.Relists.Add(_synced.TrySetResult() ? 0 : 1);
    }

    /// <returns>False if the watch ended at once and without an event.</returns>
    private async Task<bool> WatchAsync(CancellationToken stop)
    {
        (long began, long from) = (Stopwatch.GetTimestamp(), _version);
        int seconds = Random.Shared.Next(TimeoutSecondsMin, 2 * TimeoutSecondsMin);
        using HttpResponseMessage response = await session.OpenAsync(
            $"{_query}watch=true&allowWatchBookmarks=true&resourceVersion={from}&timeoutSeconds={seconds}", stop);
        PipeReader reader = PipeReader.Create(await response.Content.ReadAsStreamAsync(stop), Reading);
        session.Traffic.OpenWatches.Add();
        try
        {
            ReadResult read;
            do
            {
                read = await reader.ReadAsync(stop);
                ReadOnlySequence<byte> rest = read.Buffer;
                while (session.Format.TryReadFrame(ref rest, out ReadOnlySequence<byte> frame))
                {
                    Handle(frame.IsSingleSegment ? frame.FirstSpan : frame.ToArray());
                }

                reader.AdvanceTo(rest.Start, rest.End);
            }
            while (!read.IsCompleted);
        }
        catch (IOException error)
        {
            // A broken connection ends a watch as its timeout does.
            session.Traffic.RecordError(path, error);
        }
        finally
        {
            session.Traffic.OpenWatches.Add(-1);
            await reader.CompleteAsync();
        }

        return _version != from || Stopwatch.GetElapsedTime(began) >= ShortWatch;
    }

    private void Handle(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> item = session.Format.ReadEvent(frame, out ReadOnlySpan<byte> type);
        if (type.SequenceEqual("ERROR"u8))
        {
            Status status = session.Format.Decode<Status>(item);
            throw new HttpRequestException($"{status.Code} {status.Message}", null, (HttpStatusCode)status.Code);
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
