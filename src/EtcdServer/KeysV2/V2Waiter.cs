using System.Threading.Channels;
using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>A client that waits for changes.</summary>
/// <param name="First">The index of the first one.</param>
/// <param name="Seen">
/// The last change before the client was registered; the client reads the changes up to it by itself.
/// </param>
internal sealed record V2Waiter(WaitRange Range, long First, long Seen)
{
    /// <summary>A client that falls this far behind is dropped (etcd 3.5, v2store/watcher_hub.go: eventChan).</summary>
    private const int UnsentMax = 100;

    private readonly Channel<V2Event> _changes = Channel.CreateBounded<V2Event>(UnsentMax);

    /// <summary>The later changes; ends when the client is too slow.</summary>
    public ChannelReader<V2Event> Changes => _changes.Reader;

    public void Notify(V2Event change)
    {
        if (change.Index > Seen && change.Index >= First && Range.Includes(change)
            && !_changes.Writer.TryWrite(change))
        {
            End();
        }
    }

    public void End() => _changes.Writer.TryComplete();
}
