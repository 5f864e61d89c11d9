using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>The writes that the host has not completed, and the messages that must not be sent before them.</summary>
internal sealed class PendingWrites
{
    private readonly Queue<(long Write, Message Message)> _held = new();
    private readonly List<(long Write, LogIndex Last)> _pending = [];

    /// <summary>The number of the next write.</summary>
    public long Next => Last + 1;

    /// <summary>The number of the last write that was handed out.</summary>
    public long Last { get; private set; }

    public bool IsEmpty => _pending.Count == 0;

    /// <summary>The oldest write that is not durable yet; 0 if there is none.</summary>
    public long Oldest => _pending.Count == 0 ? 0 : _pending[0].Write;

    /// <summary>Keeps a message until the write is durable.</summary>
    public void Hold(Message message, long write) => _held.Enqueue((write, message));

    /// <summary>Drops the kept messages when their term is over, because nobody needs them any more.</summary>
    public void DropHeld() => _held.Clear();

    /// <summary>Adds a write whose last entry is <paramref name="last"/>; 0 if it has no entry.</summary>
    public long Take(LogIndex last)
    {
        Last++;
        _pending.Add((Last, last));
        return Last;
    }

    /// <summary>
    /// Called when entries from <paramref name="index"/> on were replaced. A write in progress then proves nothing
    /// about them, even if an entry with the same index and term returns later.
    /// </summary>
    public void TruncateFrom(LogIndex index)
    {
        for (int position = 0; position < _pending.Count; position++)
        {
            if (_pending[position].Last >= index)
            {
                _pending[position] = (_pending[position].Write, index.Previous);
            }
        }
    }

    /// <summary>
    /// Called when writes are durable: releases their messages, and returns the last entry that became durable; 0 if
    /// there is none.
    /// </summary>
    public LogIndex Complete(long write, List<Message> messages)
    {
        Invariant.Require(write <= Last);
        LogIndex durable = default;
        while (_pending.Count > 0 && _pending[0].Write <= write)
        {
            if (_pending[0].Last > durable)
            {
                durable = _pending[0].Last;
            }

            _pending.RemoveAt(0);
        }

        while (_held.TryPeek(out (long Write, Message Message) held) && held.Write <= write)
        {
            messages.Add(_held.Dequeue().Message);
        }

        return durable;
    }
}
