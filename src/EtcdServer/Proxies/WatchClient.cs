using System.Threading.Channels;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Proxies;

/// <summary>One client's stream of watches at a proxy. Its state is guarded by <see cref="WatchFeeds.Gate"/>.</summary>
internal sealed class WatchClient(WatchFeeds feeds, EtcdCallOptions caller)
{
    /// <summary>A client with a larger backlog loses its stream. It then resumes at its own pace.</summary>
    private const long UnsentBytesMax = 32 << 20;

    /// <summary>The approximate memory of a response in addition to its bytes.</summary>
    private const int ResponseOverheadBytes = 256;

    private static readonly RpcStatus TooSlow = new(
        StatusCode.Unavailable, "the client reads its watches too slowly: resume them from their revisions");

    private readonly Channel<Unsent> _unsent = Channel.CreateUnbounded<Unsent>(new() { SingleReader = true });
    private readonly Dictionary<long, WatchFeed> _watches = [];

    /// <summary>The watches whose progress the client has requested, and that have not reported it yet.</summary>
    private readonly HashSet<long> _awaited = [];
    private ResponseHeader? _progress;
    private long _sentRevision;
    private long _unsentBytes;
    private long _nextId;
    private RpcStatus? _end;

    public async ValueTask<RpcStatus> ServeAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        _ = ReadAsync(requests);
        try
        {
            await foreach (Unsent next in _unsent.Reader.ReadAllAsync(call.CancellationToken))
            {
                Write(next, responses.Begin());
                next.Sent.SetResult();
                Interlocked.Add(ref _unsentBytes, -next.Bytes);
                if (!await responses.SendAsync())
                {
                    return call.CancellationStatus;
                }
            }

            return _end!.Value;
        }
        finally
        {
            End(RpcStatus.Canceled);
            while (_unsent.Reader.TryRead(out Unsent? left))
            {
                left.Sent.SetResult();
            }
        }
    }

    /// <summary>Passes a member's response on to a watch; completes when the response is next to be sent.</summary>
    public Task Take(long id, WatchResponse response, byte[] bytes)
    {
        if (response is { WatchId: WatchFeed.NoWatch, Created: false, Canceled: false })
        {
            TakeProgress(id, response.Header);
            return Task.CompletedTask;
        }

        _sentRevision = Math.Max(_sentRevision, response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : 0);
        if (response.Canceled)
        {
            Remove(id);
        }

        return Send(bytes, response.WatchId == WatchFeed.NoWatch ? WatchFeed.NoWatch : id);
    }

    public void Send(WatchResponse response) => _ = Send(response.ToByteArray(), response.WatchId);

    /// <summary>Ends the stream after the queued responses are sent.</summary>
    public void End(RpcStatus status)
    {
        lock (feeds.Gate)
        {
            _end ??= status;
            _unsent.Writer.TryComplete();
            _watches.Keys.ToList().ForEach(id => Remove(id));
        }
    }

    /// <summary>
    /// The bytes are shared with other clients, so the watch id is appended: in protobuf the last value of a field
    /// wins.
    /// </summary>
    private static void Write(Unsent response, IBufferWriter<byte> output)
    {
        output.Write(response.Message);
        output.Write(new WatchResponse { WatchId = response.Id }.ToByteArray());
    }

    private Task Send(byte[] message, long id)
    {
        var unsent = new Unsent(message, id);
        if (Interlocked.Add(ref _unsentBytes, unsent.Bytes) - unsent.Bytes > UnsentBytesMax)
        {
            End(TooSlow);
        }

        return _unsent.Writer.TryWrite(unsent) ? unsent.Sent.Task : Task.CompletedTask;
    }

    private async Task ReadAsync(IMessageReader requests)
    {
        (RpcStatus Status, WatchRequest? Request) next;
        while ((next = await requests.ReadAsync(WatchRequest.Parser)).Request is { } request)
        {
            // Clients match responses to create requests by their order.
            await Handle(request);
        }

        if (!next.Status.IsOK)
        {
            End(next.Status);
        }
    }

    private Task Handle(WatchRequest request)
    {
        lock (feeds.Gate)
        {
            switch (_end is null ? request.RequestUnionCase : WatchRequest.RequestUnionOneofCase.None)
            {
                case WatchRequest.RequestUnionOneofCase.CreateRequest:
                    return Create(request.CreateRequest);
                case WatchRequest.RequestUnionOneofCase.CancelRequest:
                    Cancel(request.CancelRequest.WatchId);
                    break;
                case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                    AskForProgress();
                    break;
            }

            return Task.CompletedTask;
        }
    }

    private Task Create(WatchCreateRequest create)
    {
        if (create.WatchId != 0 && _watches.TryGetValue(create.WatchId, out WatchFeed? other))
        {
            Send(new WatchResponse
            {
                Header = other.Header,
                WatchId = WatchFeed.NoWatch,
                Created = true,
                Canceled = true,
                CancelReason = "mvcc: duplicate watch ID provided on the WatchStream",
            });
            return Task.CompletedTask;
        }

        while (_watches.ContainsKey(_nextId))
        {
            _nextId++;
        }

        long id = create.WatchId != 0 ? create.WatchId : _nextId++;
        // A pending progress response for the whole stream would not be true of this watch.
        _awaited.Clear();
        WatchFeed feed = _watches[id] = feeds.Find(create, caller);
        feed.Add(this, id);
        return feed.Created;
    }

    private void Cancel(long id)
    {
        if (Remove(id) is { } feed)
        {
            Send(new WatchResponse { Header = feed.Header, WatchId = id, Canceled = true });
        }
    }

    private WatchFeed? Remove(long id)
    {
        _awaited.Remove(id);
        _watches.Remove(id, out WatchFeed? feed);
        feed?.Remove(this, id);
        return feed;
    }

    private void AskForProgress()
    {
        _progress = null;
        _awaited.UnionWith(_watches.Keys);
        foreach (WatchFeed feed in _watches.Values.Distinct())
        {
            feed.RequestProgress();
        }
    }

    /// <summary>
    /// The stream's progress is that of its slowest watch. As at a member, nothing is reported while that is behind
    /// events already sent.
    /// </summary>
    private void TakeProgress(long id, ResponseHeader header)
    {
        if (!_awaited.Remove(id))
        {
            return;
        }

        if (_progress is null || header.Revision < _progress.Revision)
        {
            _progress = header;
        }

        if (_awaited.Count == 0 && _progress.Revision >= _sentRevision)
        {
            Send(new WatchResponse { Header = _progress, WatchId = WatchFeed.NoWatch });
        }
    }

    private sealed record Unsent(byte[] Message, long Id)
    {
        public TaskCompletionSource Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long Bytes => Message.Length + ResponseOverheadBytes;
    }
}
