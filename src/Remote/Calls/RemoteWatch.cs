using System.Text;
using Grpc.Core;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.Store.Requests;
using Keelson.Store.Watch;

namespace Keelson.Remote.Calls;

/// <summary>
/// One watch, which goes on at another server after the last whole revision that it has returned. It has a stream of
/// its own, so HTTP/2's flow control holds back the changes of a slow consumer, and of no other.
/// </summary>
internal sealed class RemoteWatch(RemoteServers servers, KeyRange keys, Revision from, WatchChangesOptions? options)
    : IDisposable
{
    private const int CreatedField = 3;
    private const int CanceledField = 4;
    private const int CompactRevisionField = 5;
    private const int ReasonField = 6;
    private const int FragmentField = 7;

    /// <summary>The changes of a revision that may go on in the next response.</summary>
    private readonly List<WatchChange> _unfinished = [];

    private AsyncDuplexStreamingCall<byte[], byte[]>? _call;
    private CancellationTokenSource? _reminding;
    private RemoteServer? _server;
    private Revision _next = from;

    /// <summary>The highest revision that the store is known to have had.</summary>
    private Revision _reached;

    /// <exception cref="StoreException">Compacted, PermissionDenied, Stopped, TooManyRequests.</exception>
    public async ValueTask<WatchBatch> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            servers.ThrowIfEnded(cancellation);
            try
            {
                _call ??= await OpenAsync(cancellation);
                while (await _call.ResponseStream.MoveNext(cancellation))
                {
                    if (Take(_call.ResponseStream.Current) is { } batch)
                    {
                        return batch;
                    }
                }
            }
            catch (RpcException exception)
            {
                servers.ThrowIfEnded(cancellation);
                NoteEnd(exception.Status);
            }
            catch (ObjectDisposedException)
            {
                servers.ThrowIfEnded(cancellation);
                throw;
            }
            catch (StoreException exception) when (exception.IsTransient)
            {
                // No server responds, which the log says. A watch waits for as long as that lasts.
            }

            if (options?.Progress is not null)
            {
                throw new StoreException(StoreError.Compacted, new IOException("the connection has ended"));
            }

            Dispose();
            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }
    }

    public void Dispose()
    {
        _reminding?.Cancel();
        _reminding?.Dispose();
        _reminding = null;
        _call?.Dispose();
        _call = null;
        _unfinished.Clear();
    }

    private void NoteEnd(Status status)
    {
        if (status.Detail.StartsWith(WatchItem.Refused.TooMany, StringComparison.Ordinal))
        {
            throw StoreException.Because(StoreError.TooManyRequests, status.Detail);
        }

        if (RemoteErrors.IsOutage(status))
        {
            servers.Leave(_server!, _server!.Describe(status));
        }
        else if (!RemoteErrors.NeedsSignIn(status.Detail))
        {
            throw RemoteErrors.ToException(status, _server!);
        }
    }

    private async ValueTask<AsyncDuplexStreamingCall<byte[], byte[]>> OpenAsync(CancellationToken cancellation)
    {
        Metadata? headers;
        do
        {
            // This read finds a server that has a majority, and renews an expired token.
            Revision current = RemoteMessages.RevisionOf(
                await servers.CallAsync(RemoteCall.Of(RemoteCall.ProbeOf(keys)), cancellation));
            if (current < _reached)
            {
                throw new StoreException(
                    StoreError.Compacted,
                    new IOException($"the store went back from revision {_reached} to {current}, as in a restore"));
            }

            _reached = current;
            _server = servers.Current;
            headers = _server.Headers;
        }
        while (headers is null);

        var settings = new CallOptions(headers, cancellationToken: cancellation);
        bool asksForProgress = options?.Progress is not null && await ProgressRequests.AreSafeAsync(_server, settings);
        AsyncDuplexStreamingCall<byte[], byte[]> call =
            await _server.OpenAsync(RemoteMethods.Watch, EncodeRequest(), settings);
        var requests = new ProgressRequests(call.RequestStream);
        if (asksForProgress)
        {
            options!.Progress!.Attach(requests.Send);
        }

        _reminding = new CancellationTokenSource();
        // This fails only because it is cancelled with the call.
        _ = requests.RemindAsync(_server, settings.WithCancellationToken(_reminding.Token)).IgnoreFailure();

        return call;
    }

    private byte[] EncodeRequest()
    {
        const int Create = 1, StartRevision = 3, ProgressNotify = 4, Previous = 6, Fragment = 8;
        var request = new ProtoBuffer();
        int mark = request.BeginMessage(Create);
        RequestEncoder.Keys(request, keys.Start.Span, keys.End.Span);
        request.Int64(StartRevision, _next);
        // Without progress, an idle watch would resume at a revision that was compacted long ago.
        request.Bool(ProgressNotify, true);
        request.Bool(Previous, options?.ReturnPrevious ?? false);
        // etcd puts up to a thousand revisions into one response, whatever their size (mvcc/watcher_group.go).
        request.Bool(Fragment, true);
        request.EndMessage(mark);
        return request.Finish();
    }

    /// <summary>Null if the response completes no revision.</summary>
    private WatchBatch? Take(ReadOnlySpan<byte> response)
    {
        ThrowIfCanceled(response);
        Revision header = RemoteMessages.RevisionOf(response);
        _reached = Math.Max(_reached, header);
        foreach (ReadOnlySpan<byte> change in new RepeatedMessages(response, WatchEventCodec.EventsField))
        {
            _unfinished.Add(WatchBatch.Change(change));
        }

        if (_unfinished.Count == 0)
        {
            if (ResponseDecoder.Number(response, CreatedField) != 0 || header < _next)
            {
                return null;
            }

            _next = header.Next();
            return options?.Progress is null ? null : new WatchBatch([], header);
        }

        Revision last = _unfinished[^1].KeyValue.ModRevision;
        int whole = ResponseDecoder.Number(response, FragmentField) == 0
            ? _unfinished.Count
            : _unfinished.FindIndex(change => change.KeyValue.ModRevision == last);
        if (whole == 0)
        {
            return null;
        }

        // The header may be ahead of the changes while the watch catches up.
        var batch = new WatchBatch(_unfinished[..whole], _unfinished[whole - 1].KeyValue.ModRevision);
        _unfinished.RemoveRange(0, whole);
        _next = batch.Revision.Next();
        return batch;
    }

    private static void ThrowIfCanceled(ReadOnlySpan<byte> response)
    {
        string reason = Encoding.UTF8.GetString(RemoteMessages.FieldOf(response, ReasonField));
        if (ResponseDecoder.Number(response, CompactRevisionField) != 0)
        {
            throw new StoreException(StoreError.Compacted, reason.Length == 0 ? null : new IOException(reason));
        }

        if (ResponseDecoder.Number(response, CanceledField) != 0)
        {
            // The reason is a status as Go prints it: "rpc error: code = … desc = …".
            throw new RpcException(new Status(StatusCode.Unknown, reason.Split(" desc = ")[^1]));
        }
    }
}
