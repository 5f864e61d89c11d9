using System.Diagnostics;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// A requested reclaim pass (etcd's Defragment). It copies more segments than the background does, in rounds, each
/// followed by checkpoints until no root refers to the old files. Requests during a pass start one more pass
/// afterwards.
/// </summary>
/// <remarks>Any thread may request a pass; everything else runs on the maintenance thread.</remarks>
internal sealed class ReclaimPass(IStoreObserver? observer)
{
    /// <summary>
    /// A tree segment is emptied by one checkpoint and forgotten two later; its file is removed when both roots are
    /// newer.
    /// </summary>
    public const int CheckpointsPerRound = 5;

    /// <summary>Under constant writes there is always more to reclaim, so the number of rounds is limited.</summary>
    private const int RoundsMax = 64;

    private int _requested;
    private volatile int _roundsLeft;
    private int _checkpointsLeft;
    private bool _hasMovedPages;
    private bool _hasAwaitedBatch;
    private long _began;

    /// <summary>True from the start of a pass until its last round has ended.</summary>
    public bool IsRunning => _roundsLeft > 0;

    /// <summary>False only if no pass runs, and none is about to.</summary>
    public bool IsBusy => Volatile.Read(ref _requested) != 0 || IsRunning;

    /// <summary>The pass needs a checkpoint, whether or not one is due.</summary>
    public bool WantsCheckpoint => _checkpointsLeft > 0;

    /// <summary>Requests a pass, which <c>BeginIfRequested</c> starts once no other is running.</summary>
    public void Request() => Volatile.Write(ref _requested, 1);

    /// <summary>Begins the requested pass, unless one is still running.</summary>
    public void BeginIfRequested()
    {
        if (!IsRunning && Volatile.Read(ref _requested) != 0)
        {
            // In this order the pass is never seen as idle. It has done nothing yet, so it serves a request in between.
            _roundsLeft = RoundsMax;
            Interlocked.Exchange(ref _requested, 0);
            // Only segments that are completely on disk can be copied.
            _checkpointsLeft = 1;
            _hasAwaitedBatch = false;
            _began = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>
    /// The next checkpoint empties tree segments. If it is the first of the pass, another round must free their files.
    /// </summary>
    public void NoteMovedPages() => _hasMovedPages |= _roundsLeft == RoundsMax;

    /// <summary>True once in each pass: a member without a leader gets no batch, and must not go on waiting.</summary>
    public bool TryAwaitBatch() => !Interlocked.Exchange(ref _hasAwaitedBatch, true);

    /// <summary>A checkpoint was written.</summary>
    public void Checkpointed() => _checkpointsLeft = Math.Max(0, _checkpointsLeft - 1);

    /// <summary>
    /// Called after a round, once all compacted versions are trimmed and the previous round's files are removed.
    /// <paramref name="found"/> tells whether there was anything to reclaim.
    /// </summary>
    public void EndRound(bool found)
    {
        if (!IsRunning)
        {
            return;
        }

        (found, _hasMovedPages) = (found || _hasMovedPages, false);
        _checkpointsLeft = found ? CheckpointsPerRound : 0;
        _roundsLeft = found ? _roundsLeft - 1 : 0;
        if (!IsRunning)
        {
            observer?.Reclaimed(Stopwatch.GetElapsedTime(_began));
        }
    }
}
