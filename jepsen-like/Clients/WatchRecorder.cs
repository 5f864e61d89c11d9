using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Simulation.Model;
using WatchEvent = Keelson.Simulation.Model.WatchEvent;

namespace Keelson.Chaos.Clients;

/// <summary>Runs one watch and records its responses.</summary>
internal static class WatchRecorder
{
    private static readonly Method<WatchRequest, WatchResponse> Watch =
        MessageMethod.Create<WatchRequest, WatchResponse>(
            MethodType.DuplexStreaming, "/etcdserverpb.Watch/Watch", WatchResponse.Parser);

    /// <summary>Ends with the watch, the connection or the token.</summary>
    /// <param name="log">The watch's request; also receives its responses.</param>
    /// <param name="onItem">Called for each response.</param>
    /// <param name="stopping">Ends the watch from the client's side.</param>
    public static async Task FollowAsync(
        EtcdChannel channel, WatchLog log, Action<WatchItem> onItem, CancellationToken stopping)
    {
        try
        {
            using AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call = channel.AsyncDuplexStreamingCall(
                Watch, null, new CallOptions(cancellationToken: stopping));
            // If the member is gone before it reads the request, reading the response reports that.
            await CallStatus.TrySendAsync(call.RequestStream, RequestOf(log));
            while (await call.ResponseStream.MoveNext(stopping))
            {
                WatchItem item = ItemOf(call.ResponseStream.Current);
                log.Items.Add(item);
                onItem(item);
                if (item is WatchItem.Compacted or WatchItem.Canceled)
                {
                    return;
                }
            }

            log.IsCut = true;
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            log.IsCut = true;
        }
    }

    private static WatchRequest RequestOf(WatchLog log) => new()
    {
        CreateRequest = new WatchCreateRequest
        {
            Key = BytesOf(log.Key),
            RangeEnd = BytesOf(log.RangeEnd),
            StartRevision = log.Start,
            PrevKv = log.PreviousKeyValue,
            ProgressNotify = true,
        },
    };

    private static WatchItem ItemOf(WatchResponse response) => response switch
    {
        { Created: true } => new WatchItem.Created(response.Header.Revision),
        { CompactRevision: > 0 } => new WatchItem.Compacted(response.Header.Revision, response.CompactRevision),
        { Canceled: true } => new WatchItem.Canceled(response.Header.Revision),
        { Events.Count: 0 } => new WatchItem.Progress(response.Header.Revision),
        _ => new WatchItem.Events(
            response.Header.Revision, [.. response.Events.Select(EventOf)], response.Fragment),
    };

    private static WatchEvent EventOf(Event change) => new(
        change.Type == Event.Types.EventType.Delete,
        ResponseDecoder.DecodeKeyValue(change.Kv.ToByteArray()),
        change.PrevKv is null ? null : ResponseDecoder.DecodeKeyValue(change.PrevKv.ToByteArray()));

    private static ByteString BytesOf(string text) => ByteString.CopyFrom(System.Text.Encoding.Latin1.GetBytes(text));
}
