using System.Threading.Channels;
using Keelson.Store.Host.Engine;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Pauses the processing of a stream's requests while its client does not read: each new watch queues an item, and the
/// queue is bounded.
/// </summary>
internal sealed class WatchBackpressure(WatchSubscription subscription)
{
    // An auto-reset event: several signals count as one.
    private readonly Channel<bool> _taken = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>The sender took an item.</summary>
    public void Taken() => _taken.Writer.TryWrite(true);

    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        while (!subscription.HasCapacity)
        {
            await _taken.Reader.ReadAsync(cancellationToken);
        }
    }
}
