using Keelson.Base.Identity;
using Keelson.Store.History;

namespace Keelson.Store.Watch;

/// <summary>
/// All watches of a store. Each is a cursor into the history: live watches get new events once per batch, and lagging
/// ones share scans of the history. One thread at a time; the caller serialises the calls.
/// </summary>
/// <remarks>
/// <para>
/// Guarantees to each watch, in etcd's terms. Its first item says that it was created. Events are ordered, unique,
/// atomic (a revision is split only if the client asked for fragments) and reliable (none is left out). A watch is
/// resumable from its start revision on. It is bookmarkable: a progress item never overtakes events, and all events up
/// to its revision were sent.
/// </para>
/// <para>
/// A client that does not read costs the byte limit of its stream and a cursor per watch. Beyond the limit, its watches
/// lag behind, but they lose nothing. A watch whose next revision was compacted ends with
/// <see cref="WatchItem.Compacted"/>, even if its stream was full for long. A revision that exceeds
/// <see cref="WatchOptions.RevisionBytesMax"/> is only named in the queue, and its consumer reads it from the history.
/// </para>
/// <para>
/// A live <see cref="Watcher"/> has everything queued that was published. A lagging one is in the list of its stream,
/// which waits for a turn if it has capacity. A future one waits in a queue for its start revision.
/// </para>
/// </remarks>
internal sealed partial class WatchHub
{
    private const int CanceledFutureMin = 64;

    private readonly WatchOptions _options;
    private readonly WatchBacklog _backlog;
    private readonly IPreviousValues _previous;
    private readonly WatchIndex _index = new();
    private readonly Dictionary<WatchStreamId, WatchStream> _streams = [];
    private readonly PriorityQueue<Watcher, long> _future = new();
    private readonly LinkedList<WatchStream> _turns = [];
    private readonly Queue<WatchStream> _announced = new();
    private readonly HistoryStore _history;
    private readonly HistoryCursor _liveCursor;
    private readonly HistoryCursor _cursor;
    private Revision _acknowledged;
    private long _next;
    private long _compactRevision;
    private long _watchersBytes;
    private int _live;
    private int _canceledFuture;

    /// <param name="history">The source of the events.</param>
    /// <param name="previous">The source of previous values.</param>
    /// <param name="revision">The published revision. Watches without a start revision begin after it.</param>
    /// <param name="compactRevision">The oldest revision that can be watched; below 2 if nothing was compacted.</param>
    public WatchHub(
        HistoryStore history,
        IPreviousValues previous,
        WatchOptions options,
        Revision revision,
        Revision compactRevision)
    {
        _history = history;
        _previous = previous;
        _options = options;
        _backlog = new WatchBacklog(options);
        _liveCursor = new HistoryCursor(history);
        _cursor = new HistoryCursor(history);
        _next = revision.Value + 1;
        _compactRevision = compactRevision.Value;
    }

    /// <summary>The revision that was published last.</summary>
    public Revision Current => new(_next - 1);

    /// <summary>Null unless the revision has jumped.</summary>
    public RevisionGap? Skipped { get; set; }

    /// <summary>
    /// The newest revision that clients know of; ahead of <see cref="Current"/> while a large deletion is written.
    /// </summary>
    public Revision Acknowledged
    {
        get => _acknowledged > Current ? _acknowledged : Current;
        set => _acknowledged = value;
    }

    /// <summary>
    /// False while a large deletion is written: progress would then report an older revision than a watch has already
    /// seen.
    /// </summary>
    private bool IsWritten => Acknowledged == Current;

    /// <summary>The oldest revision that watches may still read; reclaim must keep it. Any thread.</summary>
    public Revision CompactRevision => new(Volatile.Read(ref _compactRevision));

    /// <summary>The number of live watches, and of those that lag or wait for a future revision.</summary>
    public (int Live, int Waiting) Counts => (_live, _streams.Values.Sum(stream => stream.Watchers.Count) - _live);

    /// <summary>Whether <see cref="Advance"/> has something to do.</summary>
    public bool IsTurnDue => _turns.Count > 0;

    public void Open(WatchStreamId id) => _streams.Add(id, new WatchStream(id, _backlog));

    /// <summary>Closes a stream and its watches; queued items are discarded.</summary>
    public void Close(WatchStreamId id)
    {
        if (_streams.Remove(id, out WatchStream? stream))
        {
            foreach (Watcher watcher in stream.Watchers.Values)
            {
                Leave(watcher);
                ReleaseGroup(watcher);
            }

            Unschedule(stream);
            stream.Drop();
        }
    }

    /// <summary>
    /// Creates a watch; returns its id, or <see cref="WatchItem.NoWatchId"/> if it was refused. The response is queued.
    /// Do not call this for a full stream (<see cref="HasCapacity"/>), but stop reading requests from its client.
    /// </summary>
    public long Create(WatchStreamId id, WatchRequest request)
    {
        WatchStream stream = _streams[id];
        WatchRange range = WatchRange.Of(request);
        if (Refusal(stream, request, range) is { } refused)
        {
            Queue(stream, refused);
            return WatchItem.NoWatchId;
        }

        WatchGroup group = _index.GetOrAdd(range);
        group.Watchers++;
        _watchersBytes += range.WatcherBytes;
        var watcher = new Watcher(stream, group, request)
        {
            Id = IdFor(stream, request),
            Next = request.StartRevision.Value == 0 ? Acknowledged.Value + 1 : request.StartRevision.Value,
            State = WatcherState.Canceled,
        };
        stream.Watchers.Add(watcher.Id, watcher);
        Queue(stream, new WatchItem.Created(watcher.Id, Acknowledged));
        Enter(watcher);
        EndIfAfterLostWrite(watcher);
        return watcher.Id;
    }

    /// <summary>Queues a refusal to create a watch, for which the caller has found no permission.</summary>
    public void Refuse(WatchStreamId id, string reason) =>
        Queue(_streams[id], new WatchItem.Refused(Acknowledged, StoreError.PermissionDenied, reason));

    /// <summary>
    /// Cancels a watch; false if there is none with this id. The cancellation is the last item of the watch.
    /// </summary>
    public bool Cancel(WatchStreamId id, long watchId, string reason = "")
    {
        WatchStream stream = _streams[id];
        if (!stream.Watchers.Remove(watchId, out Watcher? watcher))
        {
            return false;
        }

        Leave(watcher);
        ReleaseGroup(watcher);
        Queue(stream, new WatchItem.Canceled(watchId, Acknowledged, reason));
        return true;
    }

    /// <summary>
    /// Queues a progress item with the published revision if every watch of the stream is live. Otherwise the request
    /// is dropped, as etcd does (issues 15220 and 20221: a future watch is not synced).
    /// </summary>
    public void RequestProgress(WatchStreamId id)
    {
        WatchStream stream = _streams[id];
        bool isSynced = IsWritten && stream.Watchers.Values.All(watcher => watcher.State == WatcherState.Live);
        if (isSynced && stream.Watchers.Count > 0 && stream.HasCapacity)
        {
            Queue(stream, new WatchItem.Progress(WatchItem.NoWatchId, Current));
        }
    }

    /// <summary>Called at each progress interval: sends progress to idle live watches that requested it.</summary>
    public void NotifyProgress()
    {
        if (!IsWritten)
        {
            return;
        }

        foreach (WatchStream stream in _streams.Values)
        {
            foreach (Watcher watcher in stream.Watchers.Values.Where(watcher => watcher.ProgressNotify))
            {
                if (watcher is { State: WatcherState.Live, IsBusy: false } && stream.HasCapacity)
                {
                    Queue(stream, new WatchItem.Progress(watcher.Id, Current));
                }

                watcher.IsBusy = false;
            }
        }
    }

    /// <summary>
    /// The next stream that has received items since it was last returned here; false when there is none.
    /// </summary>
    public bool TryTakeReady(out WatchStreamId id)
    {
        while (_announced.TryDequeue(out WatchStream? stream))
        {
            stream.IsAnnounced = false;
            if (!stream.IsEmpty && IsOpen(stream))
            {
                id = stream.Id;
                return true;
            }
        }

        id = default;
        return false;
    }

    /// <summary>
    /// Takes the next item of a stream. If this frees capacity, the stream's lagging watches get turns again.
    /// </summary>
    public bool TryTake(WatchStreamId id, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out WatchItem? item)
    {
        item = null;
        if (!_streams.TryGetValue(id, out WatchStream? stream))
        {
            return false;
        }

        bool isTaken = stream.TryTake(out item);
        Schedule(stream);
        return isTaken;
    }

    /// <summary>False while the items queued for the stream reach its byte limit.</summary>
    public bool HasCapacity(WatchStreamId id) => _streams[id].HasCapacity;

    private static long IdFor(WatchStream stream, WatchRequest request)
    {
        if (request.WatchId != 0)
        {
            return request.WatchId;
        }

        while (stream.Watchers.ContainsKey(stream.NextWatchId))
        {
            stream.NextWatchId++;
        }

        return stream.NextWatchId++;
    }

    /// <summary>
    /// Uses etcd's texts (3.6, server/storage/mvcc/watcher.go), which clients know. etcd has none for too many watches.
    /// </summary>
    private WatchItem.Refused? Refusal(WatchStream stream, WatchRequest request, WatchRange range)
    {
        if (range.IsEmpty)
        {
            return new(Acknowledged, StoreError.Malformed, "mvcc: watcher range is empty");
        }

        if (_watchersBytes + range.WatcherBytes > _options.WatchersBytesMax)
        {
            string reason = $"{WatchItem.Refused.TooMany}: they may take {_options.WatchersBytesMax} bytes with their "
                + $"keys, and take {_watchersBytes}. Cancel some, or give the store more memory";
            return new(Acknowledged, StoreError.TooManyRequests, reason);
        }

        return request.WatchId != 0 && stream.Watchers.ContainsKey(request.WatchId)
            ? new(Acknowledged, StoreError.Malformed, "mvcc: duplicate watch ID provided on the WatchStream")
            : null;
    }

    private bool IsOpen(WatchStream stream) =>
        _streams.TryGetValue(stream.Id, out WatchStream? open) && ReferenceEquals(open, stream);

    private void Queue(WatchStream stream, WatchItem item)
    {
        stream.Queue(item);
        if (!stream.IsAnnounced)
        {
            stream.IsAnnounced = true;
            _announced.Enqueue(stream);
        }
    }

    /// <summary>Puts a watch into the state that follows from its next revision.</summary>
    private void Enter(Watcher watcher)
    {
        if (watcher.Next == _next)
        {
            watcher.State = WatcherState.Live;
            watcher.LiveIndex = watcher.Group.Live.Count;
            watcher.Group.Live.Add(watcher);
            _live++;
        }
        else if (watcher.Next > _next)
        {
            watcher.State = WatcherState.Future;
            _future.Enqueue(watcher, watcher.Next);
        }
        else
        {
            watcher.State = WatcherState.Lagging;
            watcher.LaggingNode = watcher.Stream.Lagging.AddLast(watcher);
            Schedule(watcher.Stream);
        }
    }

    /// <summary>
    /// Removes a watch from the collection of its state. A future watch stays in the queue, and is skipped when its
    /// revision comes.
    /// </summary>
    private void Leave(Watcher watcher)
    {
        if (watcher.State == WatcherState.Live)
        {
            List<Watcher> live = watcher.Group.Live;
            live[watcher.LiveIndex] = live[^1];
            live[watcher.LiveIndex].LiveIndex = watcher.LiveIndex;
            live.RemoveAt(live.Count - 1);
            _live--;
        }
        else if (watcher.LaggingNode is { } node)
        {
            watcher.Stream.Lagging.Remove(node);
            watcher.LaggingNode = null;
        }
        else if (watcher.State == WatcherState.Future
            && ++_canceledFuture > Math.Max(CanceledFutureMin, _future.Count / 2))
        {
            SweepFuture(watcher);
        }

        watcher.State = WatcherState.Canceled;
    }

    /// <summary>
    /// Removes canceled watches from the queue of future ones, so that they never fill more than about half of it.
    /// </summary>
    private void SweepFuture(Watcher leaving)
    {
        (Watcher Element, long Priority)[] waiting =
        [
            .. _future.UnorderedItems.Where(
                item => item.Element.State == WatcherState.Future && !ReferenceEquals(item.Element, leaving)),
        ];
        _future.Clear();
        _future.EnqueueRange(waiting);
        _canceledFuture = 0;
    }

    private void ReleaseGroup(Watcher watcher)
    {
        _watchersBytes -= watcher.Group.Range.WatcherBytes;
        if (--watcher.Group.Watchers == 0)
        {
            _index.Remove(watcher.Group);
        }
    }

    private void Schedule(WatchStream stream)
    {
        if (stream is { TurnNode: null, TakesEvents: true, Lagging.Count: > 0 } && IsOpen(stream))
        {
            stream.TurnNode = _turns.AddLast(stream);
        }
    }

    private void Unschedule(WatchStream stream)
    {
        if (stream.TurnNode is { } node)
        {
            _turns.Remove(node);
            stream.TurnNode = null;
        }
    }
}
