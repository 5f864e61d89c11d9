using System.Threading.Channels;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// What waits to be sent on one lane to one member, bounded in messages and bytes; one message always fits. Any thread
/// adds, one takes.
/// </summary>
internal sealed class PeerSendQueue(int messagesMax, long bytesMax)
{
    private readonly Lock _lock = new();
    private readonly Queue<PeerMessage> _messages = new();

    // The thread that adds a message to an idle lane also sends it, as far as the socket accepts it immediately: a
    // thread switch per message would cost more than the message.
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1)
        {
            FullMode = BoundedChannelFullMode.DropWrite,
            AllowSynchronousContinuations = true,
        });

    private long _bytes;

    /// <summary>Bytes that wait.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock)
            {
                return _bytes;
            }
        }
    }

    /// <summary>False when the queue is full.</summary>
    public bool TryAdd(PeerMessage message)
    {
        lock (_lock)
        {
            if (_messages.Count > 0 && (_messages.Count >= messagesMax || _bytes + message.Bytes > bytesMax))
            {
                return false;
            }

            _messages.Enqueue(message);
            _bytes += message.Bytes;
        }

        Signal();
        return true;
    }

    /// <summary>Takes the next message, unless it is larger than the given size.</summary>
    public bool TryTake(int bytesMax, out PeerMessage message)
    {
        lock (_lock)
        {
            if (!_messages.TryPeek(out message) || message.Bytes > bytesMax)
            {
                return false;
            }

            _messages.Dequeue();
            _bytes -= message.Bytes;
            return true;
        }
    }

    /// <summary>Drops all waiting messages.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _messages.Clear();
            _bytes = 0;
        }
    }

    /// <summary>Wakes the sender without adding a message.</summary>
    public void Signal() => _signal.Writer.TryWrite(true);

    /// <summary>Returns when something was added or signalled since the last time.</summary>
    public ValueTask<bool> WaitAsync() => _signal.Reader.ReadAsync();
}
