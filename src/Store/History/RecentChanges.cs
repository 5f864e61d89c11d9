using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The changes after a revision, if all of them are in the memory tail. Compaction and reclaim affect only segments
/// that have left the tail, so none is missing. Used inside one epoch pin or on the owner's thread.
/// </summary>
internal ref struct RecentChanges
{
    private readonly HistoryChunk[] _chunks;
    private int _chunk;
    private int _slot;

    private RecentChanges(HistoryChunk[] chunks, int chunk, int slot)
    {
        _chunks = chunks;
        _chunk = chunk;
        _slot = slot;
    }

    /// <summary>The number of remaining changes, including those that are not published yet.</summary>
    public readonly long Count
    {
        get
        {
            long count = -_slot;
            foreach (HistoryChunk chunk in _chunks.AsSpan(_chunk))
            {
                count += chunk.ChangeCount;
            }

            return count;
        }
    }

    /// <summary>
    /// False if some changes after <paramref name="after"/> may be only on disk, or are not in the history yet.
    /// </summary>
    public static bool TryFind(HistoryStore history, Revision after, out RecentChanges changes)
    {
        bool isWhole = history.Pending.Chunks.Length == 0;
        HistoryView view = history.View;
        var bound = ChangeRevision.LastOf(after);
        int chunk = isWhole ? view.FindChunk(bound) : -1;
        changes = chunk < 0
            ? default
            : new RecentChanges(view.Chunks, chunk, view.Chunks[chunk].CountThrough(bound));
        return chunk >= 0;
    }

    /// <summary>
    /// Reads the next change; false if there is none up to revision <paramref name="upTo"/>, which is that of the
    /// caller's root.
    /// </summary>
    public bool TryNext(Revision upTo, out HistoryFrame change)
    {
        while (_chunk < _chunks.Length && _slot == _chunks[_chunk].ChangeCount)
        {
            _chunk++;
            _slot = 0;
        }

        change = _chunk < _chunks.Length ? _chunks[_chunk].Change(_slot++) : default;
        return !change.Bytes.IsEmpty && change.Revision.Revision <= upTo;
    }
}
