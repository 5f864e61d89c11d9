using System.Collections.Frozen;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Peers;

/// <summary>Sends to the other members over connections that it makes; they send over their own.</summary>
internal sealed class PeerTransport : IPeerTransport
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _ending = [];
    private readonly IPeerEvents _events;
    private readonly PeerContext _context;
    private readonly ReconnectBackoff _backoff;
    private readonly Task _ticking;
    private FrozenDictionary<MemberId, PeerSender> _senders = FrozenDictionary<MemberId, PeerSender>.Empty;
    private bool _isStopped;

    public PeerTransport(PeerOptions options, IPeerEvents events, PeerMetrics metrics, ILogger logger)
    {
        _events = events;
        _context = new PeerContext(options, metrics, logger);
        _backoff = new ReconnectBackoff(options);
        _ticking = Task.Run(TickAsync);
    }

    /// <summary>Bytes that wait to be sent to anyone.</summary>
    public long QueuedBytes => Volatile.Read(ref _senders).Values.Sum(sender => sender.QueuedBytes);

    public void Send(Message message)
    {
        // Messages to unknown members are dropped; consensus sends them again once the member is known.
        if (Volatile.Read(ref _senders).TryGetValue(message.To, out PeerSender? sender))
        {
            sender.Send(message);
        }
    }

    public void Send(StateMessage message)
    {
        if (Volatile.Read(ref _senders).TryGetValue(message.To, out PeerSender? sender))
        {
            sender.Send(message);
        }
    }

    public TimeSpan? ConnectedTo(MemberId member) =>
        Volatile.Read(ref _senders).TryGetValue(member, out PeerSender? sender) ? sender.Connected : null;

    public void SetPeers(IReadOnlyList<Peer> peers)
    {
        lock (_lock)
        {
            if (_isStopped)
            {
                return;
            }

            var next = new Dictionary<MemberId, PeerSender>();
            foreach (Peer peer in peers)
            {
                Invariant.Require(peer.Id != _context.Options.Self && peer.Urls.Count > 0);
                if (_senders.TryGetValue(peer.Id, out PeerSender? sender))
                {
                    sender.SetUrls(peer.Urls);
                    next.Add(peer.Id, sender);
                }
                else
                {
                    next.Add(peer.Id, new PeerSender(peer, _backoff, _events, _context));
                    _context.Logger.StartedPeer(peer.Id.ToString());
                    _context.Metrics.Follow(
                        peer.Id, () => Volatile.Read(ref _senders).ContainsKey(peer.Id),
                        () => ConnectedTo(peer.Id) is not null);
                }
            }

            FrozenDictionary<MemberId, PeerSender> before = _senders;
            Volatile.Write(ref _senders, next.ToFrozenDictionary());
            _ending.RemoveAll(static task => task.IsCompleted);
            _ending.AddRange(before.Values.Where(each => !next.ContainsKey(each.Member)).Select(EndAsync));
        }
    }

    /// <summary>Waits briefly until the other members have the queued messages, then closes all connections.</summary>
    public async Task StopAsync()
    {
        TimeProvider time = _context.Options.Time;
        long started = time.GetTimestamp();
        async Task UntilAsync(Func<bool> isDone)
        {
            while (!isDone() && time.GetElapsedTime(started) < _context.Options.DrainTimeout)
            {
                await Task.Delay(RetryDelays.UntilThreadActs, time);
            }
        }

        await UntilAsync(() => QueuedBytes == 0);
        // Closing would cut off the last write, and with unread pongs it discards what the socket has not sent.
        long emptied = time.GetTimestamp();
        await UntilAsync(() => Volatile.Read(ref _senders).Values.All(sender => sender.Confirm(emptied)));

        List<Task> ending;
        lock (_lock)
        {
            SetPeers([]);
            _isStopped = true;
            ending = [.. _ending];
        }

        await _stopping.CancelAsync();
        await Task.WhenAll([.. ending, _ticking]);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_stopping.IsCancellationRequested)
        {
            await StopAsync();
        }

        _stopping.Dispose();
    }

    private async Task EndAsync(PeerSender sender)
    {
        await sender.DisposeAsync();
        _context.Logger.StoppedPeer(sender.Member.ToString());
    }

    private async Task TickAsync()
    {
        using var timer = new PeriodicTimer(_context.Options.Tick, _context.Options.Time.WithAlignedTicks());
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token))
            {
                foreach (PeerSender sender in Volatile.Read(ref _senders).Values)
                {
                    sender.Tick();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The transport stops.
        }
    }
}
