using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>The lanes to one member. The lane for state transfers is opened at the first use.</summary>
internal sealed class PeerSender : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly PeerConnection _urgent;
    private readonly PeerConnection _bulk;
    private readonly PeerConnection _state;
    private Task _running;
    private bool _sendsStates;

    public PeerSender(Peer peer, ReconnectBackoff backoff, IPeerEvents events, PeerContext context)
    {
        var outage = new PeerOutage(peer.Id, events, context);
        Member = peer.Id;
        _urgent = new PeerConnection(peer, PeerLane.Urgent, backoff, outage, context);
        _bulk = new PeerConnection(peer, PeerLane.Bulk, backoff, outage, context);
        _state = new PeerConnection(peer, PeerLane.State, backoff, outage, context);
        _running = Task.WhenAll(Start(_urgent), Start(_bulk));
    }

    public MemberId Member { get; }

    /// <summary>Bytes that wait to be sent.</summary>
    public long QueuedBytes => _urgent.QueuedBytes + _bulk.QueuedBytes;

    /// <summary>How long both lanes have been connected; null while one is not.</summary>
    public TimeSpan? Connected => _urgent.Connected is { } urgent && _bulk.Connected is { } bulk
        ? urgent < bulk ? urgent : bulk
        : null;

    public void Send(Message message) =>
        (PeerLanes.Of(message.Kind) == PeerLane.Bulk ? _bulk : _urgent).Send(new PeerMessage(message));

    public void Send(StateMessage message)
    {
        lock (_stopping)
        {
            if (!_sendsStates && !_stopping.IsCancellationRequested)
            {
                _sendsStates = true;
                _running = Task.WhenAll(_running, Start(_state));
            }
        }

        _state.Send(new PeerMessage(message));
    }

    public void SetUrls(IReadOnlyList<EndpointUrl> urls)
    {
        _urgent.SetUrls(urls);
        _bulk.SetUrls(urls);
        _state.SetUrls(urls);
    }

    /// <inheritdoc cref="PeerSession.Confirm"/>
    public bool Confirm(long timestamp) => _urgent.Confirm(timestamp) & _bulk.Confirm(timestamp);

    public void Tick()
    {
        _urgent.Tick();
        _bulk.Tick();
        _state.Tick();
    }

    /// <summary>Closes the connections; what waits is lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task running;
        lock (_stopping)
        {
            running = _running;
        }

        await running;
        _stopping.Dispose();
    }

    // Connects on another thread, so that setting the peers does not block.
    private Task Start(PeerConnection link) => Task.Run(() => link.RunAsync(_stopping.Token));
}
