using Google.Protobuf;
using Grpc.Core;
using Keelson.Chaos.Faults;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Simulation.Model;
using KeyValue = Keelson.Simulation.Model.KeyValue;
using WatchEvent = Keelson.Simulation.Model.WatchEvent;

namespace Keelson.Chaos.Clients;

/// <summary>Runs one watch after another, and records their responses.</summary>
internal sealed class Watcher(RunClock clock, Stretch stretch)
{
    private static readonly Method<WatchRequest, WatchResponse> Watch =
        MessageMethod.Create<WatchRequest, WatchResponse>(
            MethodType.DuplexStreaming, "/etcdserverpb.Watch/Watch", WatchResponse.Parser);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StayMax = TimeSpan.FromSeconds(3);

    private long _seen;

    /// <summary>The revision up to which it has had events, or has been told that they are compacted.</summary>
    public long Seen => Volatile.Read(ref _seen);

    public List<RecordedWatch> Watches { get; } = [];

    /// <summary>Why the server did not take the last watch; null if it did.</summary>
    public string? Refusal { get; private set; }

    public int ProgressRequests { get; private set; }

    /// <summary>Follows all of the run's keys at one member, and resumes where a watch has ended.</summary>
    public async Task ObserveAsync(MemberCalls member, long after, CancellationToken stopping)
    {
        _seen = after;
        do
        {
            await FollowAsync(member, new WatchLog("", KeyInterval.ToEnd, Seen + 1), asksProgress: false, stopping);
        }
        while (await Polling.SleepAsync(Interval, stopping));
    }

    /// <summary>Watches the contended keys at any member for a while, and keeps asking for its progress.</summary>
    public async Task RoamAsync(
        IReadOnlyList<MemberCalls> members, Func<Random, long> chooseStart, Random random, CancellationToken stopping)
    {
        while (await Polling.SleepAsync(Interval, stopping))
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            ended.CancelAfter(random.NextDouble() * StayMax);
            var log = new WatchLog(stretch.FirstKey, stretch.AfterLastKey, chooseStart(random));
            await FollowAsync(members[random.Next(members.Count)], log, asksProgress: true, ended.Token);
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

    private async Task FollowAsync(MemberCalls member, WatchLog log, bool asksProgress, CancellationToken stopping)
    {
        var watch = new RecordedWatch(member.Name, clock.Now, log with { PreviousKeyValue = true, IsCut = true });
        var create = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(member.Access.Prefix + log.Key),
            RangeEnd = ByteString.CopyFromUtf8(member.Access.EndOf(log.RangeEnd)),
            StartRevision = log.Start,
            PrevKv = true,
            ProgressNotify = true,
        };
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call =
            member.Channel.AsyncDuplexStreamingCall(Watch, null, member.Options.ToCallOptions(ended.Token));
        Task? asking = null;
        try
        {
            // If the member is gone before it reads the request, reading the response reports that.
            await CallStatus.TrySendAsync(call.RequestStream, new WatchRequest { CreateRequest = create });
            while (await call.ResponseStream.MoveNext(ended.Token) && Take(call.ResponseStream.Current))
            {
                if (asksProgress)
                {
                    asking ??= AskProgressAsync(call.RequestStream, ended.Token);
                }
            }
        }
        catch (RpcException refusal) when (MemberCalls.IsRefusal(CallStatus.Of(refusal)))
        {
            Refusal = $"{refusal.StatusCode} {refusal.Status.Detail}";
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            // The responses so far still count.
        }

        await ended.CancelAsync();
        if (asking is not null)
        {
            await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (log.Items.Count > 0 && log.Items is not [WatchItem.Canceled])
        {
            Watches.Add(watch);
        }

        bool Take(WatchResponse response)
        {
            log.Items.Add(ItemOf(response, member.Access));
            Refusal = log.Items is [WatchItem.Canceled] ? response.CancelReason : null;
            long reached = response.Events.LastOrDefault()?.Kv?.ModRevision ?? response.CompactRevision - 1;
            Volatile.Write(ref _seen, Math.Max(Seen, reached));
            return log.Items[^1] is not (WatchItem.Compacted or WatchItem.Canceled);
        }
    }

    private async Task AskProgressAsync(IAsyncStreamWriter<WatchRequest> requests, CancellationToken ended)
    {
        while (await CallStatus.TrySendAsync(requests, new WatchRequest { ProgressRequest = new() })
            && await Polling.SleepAsync(Interval, ended))
        {
            ProgressRequests++;
        }
    }
}

internal sealed record RecordedWatch(string Member, TimeSpan Began, WatchLog Log)
{
    public override string ToString() => $"{Began.TotalSeconds:0.000} s at {Member}: "
        + $"Watch of {(Log.Key.Length == 0 ? "all keys" : $"\"{Log.Key}\"")} from revision {Log.Start}";
}
