using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Sends a stream of events. If a change makes an object match the selectors, the event is ADDED; if the object stops
/// matching, it is DELETED, with the event's revision. For a slow client the server keeps a position, not a backlog.
/// </summary>
internal sealed class WatchResponse(WatchSource source, ApiCall call, ListParameters parameters) : Response
{
    /// <summary>Bytes sent at a time.</summary>
    private const int PieceBytes = 64 << 10;

    /// <summary>The watch cache's deadlines are up to a second late, so a watch this short has its own timer.</summary>
    private const int ShortSecondsMax = 60;

    private readonly PooledBuffer _frames = new();
    private readonly bool _wantsBookmarks = call.IsTrue("allowWatchBookmarks");

    /// <summary>The objects that are still to be sent as ADDED events.</summary>
    private IObjectSource? _existing;

    private long _bookmarkAt;
    private Revision _bookmarked;
    private volatile bool _isTimedOut;

    /// <summary>In the watch cache's milliseconds.</summary>
    public required long EndsAt { get; init; }

    /// <summary>
    /// Why the watch cannot begin. Once its parameters are valid, errors are events (apiserver, pkg/storage/cacher).
    /// </summary>
    public StatusError? Failure { get; set; }

    private Serializer Serializer => call.Serializer;

    private ObjectEncoder Encoder => field ??= new(call, _frames);

    private SelectionPredicate Selection => parameters.Selection;

    private bool IsOver => _isTimedOut || source.Cacher.Now >= EndsAt;

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        var watcher = new WatchSignal(source.Scope) { Port = http.Connection.RemotePort };
        source.Cache.Log.Register(watcher);
        try
        {
            using ITimer? timer = parameters.TimeoutSeconds is > 0 and <= ShortSecondsMax ? StartTimer(watcher) : null;
            // A client that has the headers expects an event for each later write, so the start is fixed first.
            Failure ??= await BeginAsync();
            if (WebSocketHandshake.IsRequested(http))
            {
                await FollowInSocketAsync(watcher, http, cancellation);
            }
            else
            {
                await FollowAsync(watcher, await BeginBodyAsync(http.Response, cancellation), cancellation);
            }
        }
        catch (OperationCanceledException) when (!http.RequestAborted.IsCancellationRequested)
        {
            // The server stops serving. The stream ends after a whole event, and the client resumes on another server.
        }
        finally
        {
            source.Cache.Log.Unregister(watcher);
            source.Cacher.Deadlines.Set(watcher, null);
            _frames.Release();
        }
    }

    private ITimer StartTimer(WatchSignal watcher) => source.Time.CreateTimer(
        _ =>
        {
            _isTimedOut = true;
            watcher.Wake();
        },
        null,
        TimeSpan.FromMilliseconds(Math.Max(0, EndsAt - source.Cacher.Now)),
        Timeout.InfiniteTimeSpan);

    private async ValueTask<EventOutput> BeginBodyAsync(HttpResponse response, CancellationToken cancellation)
    {
        response.ContentType = Serializer.StreamContentType;
        // Clients wait for the headers, not for the first event.
        await response.BodyWriter.FlushAsync(cancellation);
        return new EventOutput(response.BodyWriter);
    }

    /// <summary>Chooses the revision at which the watch begins. Null on success.</summary>
    private async ValueTask<StatusError?> BeginAsync()
    {
        source.Position = parameters.Version;
        if (parameters.SendsInitialEvents ?? parameters.Version.Value == 0)
        {
            // The first page decides the revision.
            _existing = await source.OpenExistingAsync();
            return _existing.HasMore ? await WriteExistingAsync(_existing) : null;
        }

        return source.Position.Value == 0 ? await source.BeginNowAsync() : null;
    }

    private Task FollowInSocketAsync(WatchSignal watcher, HttpContext http, CancellationToken cancellation) =>
        WebSocketEvents.RunAsync(
            http, Serializer, (socket, token) => FollowAsync(watcher, new EventOutput(socket), token), cancellation);

    private async Task FollowAsync(WatchSignal watcher, EventOutput output, CancellationToken cancellation)
    {
        await using CancellationTokenRegistration ending =
            cancellation.UnsafeRegister(static signal => ((WatchSignal)signal!).Wake(), watcher);
        if (Failure is not null)
        {
            await FailAsync(Failure, output, cancellation);
            return;
        }

        if (_existing is not null && !await SendExistingAsync(_existing, output, cancellation))
        {
            return;
        }

        _existing = null;
        _bookmarkAt = BookmarksOf(watcher).FirstAfter(source.Cacher.Now);
        Revision first = source.Position;
        // A withdrawn kind still sends its events up to that point, such as the deletions of its last objects.
        for (long last = long.MaxValue; !IsOver && source.Position.Value < last;)
        {
            if (source.Kind.IsWithdrawn)
            {
                last = Math.Min(last, source.Cacher.Reached.Value);
            }

            cancellation.ThrowIfCancellationRequested();
            if ((FindExpiry(first) ?? await source.ReadAsync()) is { } error)
            {
                await FailAsync(error, output, cancellation);
                return;
            }

            if (!await SendEventsAsync(watcher, output, cancellation))
            {
                return;
            }

            if (source.IsIdle && last == long.MaxValue)
            {
                source.Cacher.Deadlines.Set(watcher, _wantsBookmarks ? Math.Min(_bookmarkAt, EndsAt) : EndsAt);
                await watcher.WaitAsync();
            }
        }
    }

    private BookmarkSchedule BookmarksOf(WatchSignal watcher) => new(watcher.Port, EndsAt);

    private StatusError? FindExpiry(Revision first) =>
        source.Cacher.Overrides is var wanted && first < wanted.ExpiredBefore && call.User.Name != wanted.ExemptUser
            ? StatusErrors.Expired($"too old resource version: {first.Value} ({wanted.ExpiredBefore.Value})")
            : null;

    /// <summary>Sends the existing objects as ADDED events. Returns false if the stream has ended.</summary>
    private async ValueTask<bool> SendExistingAsync(
        IObjectSource pages, EventOutput output, CancellationToken cancellation)
    {
        while (pages.HasMore)
        {
            if (!await FlushAsync(output, cancellation))
            {
                return false;
            }

            if (await WriteExistingAsync(pages) is { } error)
            {
                await FailAsync(error, output, cancellation);
                return false;
            }
        }

        source.Position = pages.Revision;
        if (parameters.SendsInitialEvents == true && _wantsBookmarks)
        {
            Serializer.WriteBookmark(_frames, source.Kind, source.Position, endsInitialEvents: true);
        }

        return await FlushAsync(output, cancellation);
    }

    /// <summary>Writes the next page; null on success.</summary>
    private async ValueTask<StatusError?> WriteExistingAsync(IObjectSource pages)
    {
        var reader = new AttributesReader(source.Kind.Description, Selection);
        ApiResult<RangeReply> read = await call.Turns.RunAsync(pages, static pages => pages.ReadNextAsync());
        using RangeReply? page = read.Value;
        ApiResult<RangeReply> own = page is null ? read : await call.ConvertAsync(source.Kind, page);
        using FlowTurn turn = await call.Turns.TakeAsync();
        foreach (StoredValue stored in own.Value?.Values ?? [])
        {
            var value = new StoredObject(source.Kind, stored.Value, stored.ModRevision);
            if (Selection.IsEmpty || pages.IsSelected
                || Selection.Matches(reader.Read(Encoding.UTF8.GetString(stored.Key.Span), value)))
            {
                Encoder.TryWrite(stored.Key, value, "ADDED");
            }
        }

        return own.Error;
    }

    /// <summary>
    /// Sends events in pieces, because the backlog may be large. Returns false if the stream has ended.
    /// </summary>
    private async ValueTask<bool> SendEventsAsync(
        WatchSignal watcher, EventOutput output, CancellationToken cancellation)
    {
        for (int next = 0; next < source.Events.Count;)
        {
            using (await call.Turns.TakeForEventsAsync())
            {
                next = WritePiece(next);
            }

            if (_frames.Length >= PieceBytes && !await FlushAsync(output, cancellation))
            {
                return false;
            }
        }

        Revision demanded = source.Cacher.Overrides.BookmarkAt;
        bool isDemanded = _bookmarked < demanded && demanded <= source.Position && !watcher.IsRemote;
        if (_wantsBookmarks && (isDemanded || source.Cacher.Now >= _bookmarkAt))
        {
            _bookmarked = source.Position;
            Serializer.WriteBookmark(_frames, source.Kind, source.Position, endsInitialEvents: false);
            _bookmarkAt = BookmarksOf(watcher).NextAfter(source.Cacher.Now);
        }

        return await FlushAsync(output, cancellation);
    }

    /// <summary>Returns the index of the first event that is left.</summary>
    private int WritePiece(int next)
    {
        for (; next < source.Events.Count && _frames.Length < PieceBytes; next++)
        {
            if (source.Events[next].KeyText.StartsWith(source.Prefix, StringComparison.Ordinal))
            {
                Write(source.Events[next]);
            }
        }

        return next;
    }

    private void Write(StoreEvent storeEvent)
    {
        bool wasWanted = storeEvent.HadObject;
        bool isWanted = !storeEvent.IsDelete;
        if (!Selection.IsEmpty)
        {
            source.ReadAttributes(storeEvent);
            wasWanted = storeEvent.PreviousAttributes is { } previous && Selection.MayHaveMatched(previous);
            isWanted = storeEvent.Attributes is { } attributes && Selection.Matches(attributes);
        }

        // An object that becomes unreadable is not reported as deleted: controllers would delete what belongs to it.
        if (isWanted)
        {
            TryWrite(storeEvent, storeEvent.ObjectOf(source.Kind), wasWanted ? "MODIFIED" : "ADDED");
        }
        else if (wasWanted && storeEvent.Attributes is not { IsUnreadable: true })
        {
            WriteDeleted(storeEvent);
        }
    }

    /// <summary>The client may still have an unreadable object from before, so it gets at least the name.</summary>
    private void WriteDeleted(StoreEvent storeEvent)
    {
        ReadOnlyMemory<byte> key = storeEvent.Change.Current.Key;
        StoredObject last = storeEvent.PreviousOf(source.Kind);
        if (storeEvent.PreviousAttributes is { IsUnreadable: true } || !TryWrite(storeEvent, last, "DELETED"))
        {
            KubernetesObject named = source.Kind.Codec.Salvage(new StoredValue { Key = key });
            Encoder.TryWrite(key, last with { Value = StorageCodec.Encode(named) }, "DELETED");
        }
    }

    /// <summary>Copies the frame if another watch has encoded it. False if the object cannot be decoded.</summary>
    private bool TryWrite(StoreEvent storeEvent, in StoredObject value, string type)
    {
        if (Serializer.SharedFormat is not { } format)
        {
            return Encoder.TryWrite(storeEvent.Change.Current.Key, value, type);
        }

        var key = new FrameKey(storeEvent, type, source.Kind.Description, format);
        if (source.Cacher.Frames.Find(key) is { } frame)
        {
            _frames.Write(frame);
            return true;
        }

        int start = _frames.Length;
        bool isWritten = Encoder.TryWrite(storeEvent.Change.Current.Key, value, type);
        if (isWritten)
        {
            source.Cacher.Frames.Add(key, _frames.Written[start..].ToArray());
        }

        return isWritten;
    }

    private async Task FailAsync(StatusError error, EventOutput output, CancellationToken cancellation)
    {
        Serializer.WriteError(_frames, error);
        await FlushAsync(output, cancellation);
    }

    /// <summary>False if the client has disconnected.</summary>
    private async ValueTask<bool> FlushAsync(EventOutput output, CancellationToken cancellation)
    {
        if (_frames.Length == 0)
        {
            return true;
        }

        FlushResult flushed = await output.WriteAsync(_frames.WrittenMemory, cancellation);
        _frames.Release();
        return !flushed.IsCompleted;
    }
}
