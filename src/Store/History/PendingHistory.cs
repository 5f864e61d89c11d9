using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>
/// Changes that are applied but cannot enter the history yet, because a large deletion before them is still being
/// written. The owner adds them and takes them out in the same order; readers find their values meanwhile.
/// </summary>
/// <remarks>
/// A frame leaves only when the history has it. So a reader that looks here first, and then at a view of the history
/// that it loads afterwards, finds every change.
/// </remarks>
internal sealed class PendingHistory(EpochGate epochs, int chunkBytes)
{
    // Copy-on-write: the array that a reader has loaded never changes.
    private HistoryChunk[] _chunks = [];
    private int _taken;

    /// <summary>Empty most of the time. Any thread.</summary>
    public HistoryChunk[] Chunks => Volatile.Read(ref _chunks);

    /// <summary>Bytes of memory in use. Owner only.</summary>
    public long Bytes => _chunks.Sum(static chunk => (long)chunk.Block.Length);

    /// <summary>
    /// Reserves space for the next frame. The caller writes its payload before it publishes a state. Owner only.
    /// </summary>
    public Span<byte> Append(ChangeRevision revision, HistoryFlags flags, int payloadBytes)
    {
        int bytes = HistoryFrameLayout.HeaderBytes + payloadBytes;
        if (_chunks is not [.., var last] || !last.Fits(bytes))
        {
            int blockBytes = Math.Max(chunkBytes, HistoryChunk.BlockBytesFor(bytes));
            last = new HistoryChunk(new HistorySegment(0, revision), 0, revision, blockBytes);
            Volatile.Write(ref _chunks, [.. _chunks, last]);
        }

        Span<byte> frame = last.Reserve(bytes);
        HistoryFrameLayout.WriteHeader(frame, revision, flags);
        last.Publish(bytes, isChange: (flags & HistoryFlags.BatchEnd) == 0);
        return frame[HistoryFrameLayout.HeaderBytes..];
    }

    /// <summary>The oldest frame; false if there is none. Owner only.</summary>
    public bool TryPeek(out HistoryFrame frame)
    {
        ReadOnlySpan<byte> rest = _chunks is [var first, ..] ? first.From(_taken) : default;
        frame = new HistoryFrame(rest[..HistoryFrameLayout.FrameBytes(rest)]);
        return !rest.IsEmpty;
    }

    /// <summary>Removes the oldest frame, once it is in the history. Owner only.</summary>
    public void Drop()
    {
        HistoryChunk first = _chunks[0];
        _taken += HistoryFrameLayout.FrameBytes(first.From(_taken));
        if (_taken == first.Used)
        {
            _taken = 0;
            Volatile.Write(ref _chunks, _chunks[1..]);
            epochs.Retire(first.Block);
        }
    }

    /// <summary>Frees everything; there must be no reader.</summary>
    public void Dispose()
    {
        foreach (HistoryChunk chunk in _chunks)
        {
            epochs.Retire(chunk.Block);
        }

        _chunks = [];
    }

    /// <summary>Finds the frame of a change; empty if it is not here.</summary>
    public static ReadOnlySpan<byte> Find(HistoryChunk[] chunks, ChangeRevision revision)
    {
        for (int at = chunks.Length - 1; at >= 0; at--)
        {
            if (chunks[at].First <= revision)
            {
                return chunks[at].Find(revision);
            }
        }

        return default;
    }
}
