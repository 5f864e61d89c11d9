using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Proxies;

/// <summary>One watch at a member, and the watches of clients that get its responses.</summary>
/// <param name="feeds">Its lock guards everything but <see cref="RunAsync"/>.</param>
/// <param name="name">The key under which others can share it; null if it serves only one watch.</param>
/// <param name="member">The stream that has only this watch.</param>
internal sealed class WatchFeed(WatchFeeds feeds, string? name, AsyncDuplexStreamingCall<byte[], byte[]> member)
{
    public const string Path = "/etcdserverpb.Watch/Watch";

    /// <summary>The watch id in a response about the whole stream, and in a refusal.</summary>
    public const long NoWatch = -1;

    private static readonly byte[] ProgressRequest = new WatchRequest { ProgressRequest = new() }.ToByteArray();

    private readonly HashSet<(WatchClient Client, long Id)> _watches = [];
    private readonly TaskCompletionSource _created = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _requesting = Task.CompletedTask;
    private bool _isClosed;

    public int Count => _watches.Count;

    /// <summary>Completes when the member has answered the watch's creation, or cannot any more.</summary>
    public Task Created => _created.Task;

    /// <summary>
    /// The header's revision is the last one whose changes were passed on; null before the first response.
    /// </summary>
    public ResponseHeader? Header { get; private set; }

    public void Add(WatchClient client, long id)
    {
        _watches.Add((client, id));
        if (Header is not null)
        {
            client.Send(new WatchResponse { Header = Header, WatchId = id, Created = true });
        }
    }

    public void Remove(WatchClient client, long id)
    {
        if (_watches.Remove((client, id)) && _watches.Count == 0)
        {
            Close();
        }
    }

    /// <summary>Only one progress request is in flight at a time; its response goes to all clients.</summary>
    public void RequestProgress()
    {
        if (_requesting.IsCompleted)
        {
            _requesting = Task.Run(() => CallStatus.TrySendAsync(member.RequestStream, ProgressRequest).AsTask());
        }
    }

    /// <summary>When the member is lost, the clients' streams end, and they resume where they were.</summary>
    public async Task RunAsync(byte[] request, KeyNamespace keys)
    {
        RpcStatus end = EtcdErrors.ServerStopped;
        try
        {
            await CallStatus.TrySendAsync(member.RequestStream, request);
            while (await member.ResponseStream.MoveNext(CancellationToken.None))
            {
                await Pass(keys.Leave(Path, member.ResponseStream.Current));
            }
        }
        catch (RpcException exception)
        {
            end = Upstream.EndOf(exception);
        }
        finally
        {
            lock (feeds.Gate)
            {
                _watches.ToList().ForEach(watch => watch.Client.End(end));
                Close();
            }
        }
    }

    /// <summary>An unshared feed goes at its client's pace. A shared one waits for no client.</summary>
    private Task Pass(byte[] bytes)
    {
        WatchResponse response = WatchResponse.Parser.ParseFrom(bytes);
        Task sent = Task.CompletedTask;
        lock (feeds.Gate)
        {
            Header = new ResponseHeader(response.Header ?? new ResponseHeader());
            if (response.Events.Count > 0)
            {
                Header.Revision = response.Events[^1].Kv.ModRevision;
            }

            feeds.CoalescedEvents.Add((long)response.Events.Count * Math.Max(0, Count - 1));
            foreach ((WatchClient client, long id) in _watches.ToArray())
            {
                sent = client.Take(id, response, bytes);
            }
        }

        _created.TrySetResult();
        return name is null ? sent : Task.CompletedTask;
    }

    private void Close()
    {
        if (!_isClosed && name is not null)
        {
            feeds.Forget(name);
        }

        _isClosed = true;
        _created.TrySetResult();
        // Dispose outside the lock, because code that awaits the stream continues synchronously.
        _ = Task.Run(member.Dispose);
    }
}
