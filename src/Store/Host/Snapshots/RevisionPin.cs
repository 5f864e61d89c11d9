using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Keeps old revisions from being trimmed during a backup or another read that takes longer than an epoch pin may.
/// </summary>
/// <remarks>
/// Call <see cref="RevisionPins.Pin"/> first, then load the published state, then call <see cref="RetainFrom"/> with
/// its compact revision. After each step, call <see cref="Renew"/>: if it returns, the data read so far is complete.
/// </remarks>
internal sealed class RevisionPin(RevisionPins owner) : IDisposable
{
    // Retains everything until <see cref="RetainFrom"/> is called.
    private long _revision = StoreState.NothingCompacted;
    private long _deadlineMilliseconds = owner.NextDeadline;
    private int _expired;

    /// <summary>Whether it is for a response, which its client can ask for again at little cost.</summary>
    public bool GivesWay { get; set; }

    /// <summary>The oldest revision that is retained.</summary>
    public long Revision => Volatile.Read(ref _revision);

    /// <summary>When the pin expires without another step, by the monotonic clock.</summary>
    public long DeadlineMilliseconds => Volatile.Read(ref _deadlineMilliseconds);

    /// <summary>Releases the revisions before this one.</summary>
    public void RetainFrom(long revision) => Volatile.Write(ref _revision, revision);

    /// <summary>A step is done, and the next one gets as much time.</summary>
    /// <exception cref="StoreException">Compacted: the step took too long, and what it read may be gone.</exception>
    public void Renew()
    {
        if (Volatile.Read(ref _expired) != 0)
        {
            throw new StoreException(StoreError.Compacted);
        }

        Volatile.Write(ref _deadlineMilliseconds, owner.NextDeadline);
    }

    public void Dispose() => owner.Release(this);

    /// <summary>Called before the pinned revisions are trimmed.</summary>
    internal void Expire() => Interlocked.Exchange(ref _expired, 1);
}
