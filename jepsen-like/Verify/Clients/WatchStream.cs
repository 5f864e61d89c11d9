using Google.Protobuf;
using Grpc.Core;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Simulation.Model;
using KeyValue = Keelson.Simulation.Model.KeyValue;
using WatchEvent = Keelson.Simulation.Model.WatchEvent;

namespace Keelson.Chaos.Clients;

/// <summary>One call of Watch, whose responses go to the watches that share it.</summary>
internal sealed class WatchStream : IAsyncDisposable
{
    /// <summary>The ID of a progress notification for all watches of the stream.</summary>
    private const long Everyone = -1;

    private static readonly Method<WatchRequest, WatchResponse> Watch =
        MessageMethod.Create<WatchRequest, WatchResponse>(
            MethodType.DuplexStreaming, "/etcdserverpb.Watch/Watch", WatchResponse.Parser);

    private readonly MemberCalls _member;
    private readonly RunClock _clock;
    private readonly WatchHistory _history;
    private readonly CancellationTokenSource _ended;
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
    private readonly List<RecordedWatch> _watches = [];
    private readonly Task _reading;
    private RecordedWatch? _asked;

    public WatchStream(MemberCalls member, RunClock clock, WatchHistory history, CancellationToken stopping)
    {
        (_member, _clock, _history) = (member, clock, history);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _call = member.Channel.AsyncDuplexStreamingCall(Watch, null, member.Options.ToCallOptions(_ended.Token));
        _reading = ReadAsync();
    }

    public MemberCalls Member => _member;

    public bool IsOpen => !_reading.IsCompleted;

    public Action<WatchItem>? Received { get; init; }

    /// <summary>A confirmation does not name its request, so the previous one must have come.</summary>
    public Task CreateAsync(RecordedWatch watch)
    {
        WatchLog log = watch.Log;
        var create = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(_member.Access.Prefix + log.Key),
            RangeEnd = ByteString.CopyFromUtf8(_member.Access.EndOf(log.RangeEnd)),
            StartRevision = log.Start,
            PrevKv = log.PreviousKeyValue,
            ProgressNotify = true,
            WatchId = watch.Id,
        };
        create.Filters.Add(log.NoPut ? [WatchCreateRequest.Types.FilterType.Noput] : []);
        create.Filters.Add(log.NoDelete ? [WatchCreateRequest.Types.FilterType.Nodelete] : []);
        Volatile.Write(ref _asked, watch);
        return SendAsync(new() { CreateRequest = create });
    }

    public Task CancelAsync(RecordedWatch watch)
    {
        watch.IsCanceling = true;
        return SendAsync(new() { CancelRequest = new() { WatchId = watch.Id } });
    }

    public Task AskProgressAsync() => SendAsync(new() { ProgressRequest = new() });

    public async ValueTask DisposeAsync()
    {
        if (!IsOpen && !_ended.IsCancellationRequested)
        {
            foreach (RecordedWatch? watch in _watches.Append(_asked))
            {
                if (watch is { Reached: 0, HasEnded: false })
                {
                    _history.Failed.Enqueue(watch);
                }
            }
        }

        await _ended.CancelAsync();
        await _reading;
        _call.Dispose();
        _ended.Dispose();
        foreach (RecordedWatch watch in _watches)
        {
            _history.Watches.Enqueue(watch);
            if (watch.Log.Items.OfType<WatchItem.Compacted>().FirstOrDefault() is { CompactRevision: > 1 } end)
            {
                await RequireCompactedAsync(watch, end.CompactRevision);
            }
        }
    }

    private static WatchItem ItemOf(WatchResponse response, StoreAccess access)
    {
        long revision = response.Header?.Revision ?? 0;
        return response switch
        {
            { CompactRevision: > 0 } => new WatchItem.Compacted(revision, response.CompactRevision),
            { Canceled: true } => new WatchItem.Canceled(revision),
            { Created: true } => new WatchItem.Created(revision),
            { Events.Count: 0 } => new WatchItem.Progress(revision),
            _ => new WatchItem.Events(revision, [.. response.Events.Select(EventOf)], response.Fragment),
        };

        WatchEvent EventOf(Event change) => new(
            change.Type == Event.Types.EventType.Delete,
            Read(change.Kv ?? new()),
            change.PrevKv is null ? null : Read(change.PrevKv));

        KeyValue Read(IMessage found) => access.Strip(ResponseDecoder.DecodeKeyValue(found.ToByteArray()));
    }

    /// <summary>It asks at once, because a later compaction would make the claim true.</summary>
    private async Task RequireCompactedAsync(RecordedWatch watch, long claimed)
    {
        var before = new Operation.Range(Traffic.TrialKey, "") { Revision = claimed - 1 };
        Call read = await new Recorder(_clock).CallAsync(_member, before);
        if (read.Result?.Error is EtcdError.None or EtcdError.FutureRevision)
        {
            Report(Guarantee.WatchCompleteness, $"a watch ended as compacted at {claimed}, which is not", watch, read);
        }
    }

    private void Report(Guarantee broken, string summary, params object?[] evidence) =>
        _history.Anomalies.Enqueue(Anomaly.Of(broken, summary, evidence) with { At = _clock.Now });

    private async Task SendAsync(WatchRequest request)
    {
        try
        {
            await CallStatus.TrySendAsync(_call.RequestStream, request);
        }
        catch (OperationCanceledException)
        {
            // Whatever has ended the call ends the reading too.
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(_ended.Token))
            {
                Take(_call.ResponseStream.Current);
            }
        }
        catch (RpcException refusal) when (MemberCalls.IsRefusal(CallStatus.Of(refusal)))
        {
            _history.Refusal = $"{refusal.StatusCode} {refusal.Status.Detail}";
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            // The responses so far still count.
        }
    }

    private void Take(WatchResponse response)
    {
        WatchItem item = ItemOf(response, _member.Access);
        Received?.Invoke(item);
        RecordedWatch? named = _watches.FindLast(each => each.Id == response.WatchId);
        bool isAnswer = response.Created || (response.Canceled && named is null);
        if (isAnswer && Interlocked.Exchange(ref _asked, null) is { } asked)
        {
            Confirm(asked, response, item, isIdTaken: named is { HasEnded: false });
        }
        else if (item is WatchItem.Progress && response.WatchId == Everyone)
        {
            // The server may have dropped a watch whose cancellation it has yet to confirm.
            _watches.FindAll(static each => !each.HasEnded && !each.IsCanceling)
                .ForEach(each => each.Add(item, _clock.Now));
        }
        else if (named is { HasEnded: false })
        {
            if (item is WatchItem.Canceled && !named.IsCanceling && response.CancelReason.Length == 0)
            {
                Report(Guarantee.WatchCompleteness, "a watch was canceled without a request or a reason", named, item);
            }

            named.Add(item, _clock.Now);
            if (named.IsRefused)
            {
                _history.Failed.Enqueue(named);
            }
        }
        else if (item is WatchItem.Events events)
        {
            string whose = named?.ToString() ?? $"a stream at {_member.Name} has no watch {response.WatchId}";
            Report(Guarantee.WatchOrder, "an event came before its watch, or after its end", whose, events.Changes[0]);
        }
    }

    private void Confirm(RecordedWatch watch, WatchResponse response, WatchItem item, bool isIdTaken)
    {
        _history.Refusal = item is WatchItem.Canceled ? response.CancelReason : null;
        if (item is not WatchItem.Canceled)
        {
            if (isIdTaken || (watch.Id != 0 && watch.Id != response.WatchId))
            {
                Report(Guarantee.WatchOrder, "a watch got a wrong ID", watch, $"it got {response.WatchId}");
            }

            watch.Id = response.WatchId;
            _watches.Add(watch);
        }

        watch.Add(item, _clock.Now);
        if (watch.IsRefused)
        {
            _history.Failed.Enqueue(watch);
        }
    }
}
