using Keelson.Base.Identity;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// The hash of this member's state after each of the last few thousand entries. Written by the apply loop, read by the
/// commit loop.
/// </summary>
internal sealed class AppliedHashes
{
    private const int Count = 4096;

    private readonly Lock _lock = new();
    private readonly (LogIndex Index, ulong Hash)[] _hashes = new (LogIndex, ulong)[Count];
    private LogIndex _last;

    public AppliedHashes(StoreState state) => Note(state);

    public LogIndex Last
    {
        get
        {
            lock (_lock)
            {
                return _last;
            }
        }
    }

    public void Note(StoreState state)
    {
        state = state.Whole;
        lock (_lock)
        {
            _last = state.AppliedIndex;
            _hashes[_last.Value % Count] = (_last, state.ChainHash);
        }
    }

    /// <summary>Null for an entry that is not applied yet, or was applied too long ago.</summary>
    public ulong? Find(LogIndex index)
    {
        lock (_lock)
        {
            (LogIndex found, ulong hash) = _hashes[index.Value % Count];
            return found == index ? hash : null;
        }
    }
}
