using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Creates snapshots for backups and hashes.</summary>
internal sealed class StoreSnapshots(
    StoreParts parts, StoreReaders readers, RevisionPins revisionPins, Func<StoreState> published)
{
    private const int PieceBytes = 1 << 20;

    // A store without a cluster has no members; etcdutl replaces the list when it restores.
    private static readonly BackupMember[] DefaultMembers =
        [new(new MemberId(1), "default", ["http://localhost:2380"], [])];

    /// <inheritdoc cref="Snapshot.BetweenSteps"/>
    public Action? BetweenSteps { get; init; }

    /// <summary>Is told which share of its backup <see cref="WriteAsync"/> has written.</summary>
    public Action<double>? Written { get; init; }

    public HistoryRead BeginHistoryRead() => new(parts, readers, revisionPins, published);

    /// <inheritdoc cref="RevisionPins.EndPaused"/>
    public int EndPausedReads(TimeSpan pause) => revisionPins.EndPaused(published().CompactRevision, pause);

    /// <summary>Starts a backup of the current state; reads the history once before it returns.</summary>
    /// <param name="members">The cluster's members, to be listed in the backup.</param>
    /// <param name="adapt">Changes the backup's content other than the keys.</param>
    /// <exception cref="StoreException">Compacted: a step took too long. Stopped.</exception>
    public BackupStream Begin(IReadOnlyList<BackupMember> members, Func<BackupState, BackupState>? adapt = null)
    {
        AwaitWritten();
        return new BackupStream(OpenSnapshot(), members, adapt);
    }

    /// <summary>etcd's HashKV; reads the history through the revision.</summary>
    /// <param name="revision">0 for the newest.</param>
    /// <param name="hash">The result; null when it was refused.</param>
    /// <exception cref="StoreException">Compacted: a step took too long. Stopped.</exception>
    public StoreError Hash(long revision, out HistoryHash? hash)
    {
        hash = null;
        AwaitWritten();
        using Snapshot moment = OpenSnapshot();
        if (revision < 0)
        {
            // A negative revision hashes nothing, and does not count as compacted (etcd 3.5, mvcc: hashByRev).
            var compact = new Revision(moment.State.CompactRevision);
            hash = new HistoryHash(new HashKV().Value, new Revision(revision), compact);
            return StoreError.None;
        }

        StoreError error = ReadView.Of(moment.State).Resolve(revision, out Revision hashed);
        if (error == StoreError.None)
        {
            hash = new HistoryHasher(moment, hashed).Compute();
        }

        return error;
    }

    /// <summary>Writes a backup of a standalone store; returns its revision. Reads on other threads.</summary>
    public async ValueTask<Revision> WriteAsync(Stream destination, CancellationToken cancellationToken)
    {
        using BackupStream snapshot = await LoopWorkers.RunAsync(() => Begin(DefaultMembers));
        var piece = new byte[PieceBytes];
        double total = snapshot.RemainingBytes;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            int length = await LoopWorkers.RunAsync(() => snapshot.Read(piece));
            if (length == 0)
            {
                return snapshot.Revision;
            }

            await destination.WriteAsync(piece.AsMemory(0, length), cancellationToken);
            Written?.Invoke(1 - (snapshot.RemainingBytes / total));
        }
    }

    /// <summary><see cref="Hash"/> on another thread.</summary>
    public async ValueTask<(StoreError Error, HistoryHash? Hash)> HashAsync(long revision) =>
        await LoopWorkers.RunAsync(() =>
        {
            StoreError error = Hash(revision, out HistoryHash? hash);
            return (error, hash);
        });

    /// <summary>Like <c>HashAsync</c>, but throws the error, for programs that embed the store.</summary>
    /// <exception cref="StoreException">Compacted, FutureRevision, Stopped.</exception>
    public async ValueTask<HistoryHash> HashOrRefuseAsync(long revision)
    {
        (StoreError error, HistoryHash? hash) = await HashAsync(revision);
        return hash ?? throw new StoreException(error);
    }

    /// <summary>A snapshot of the newest whole state, which may lack the last changes after a large deletion.</summary>
    public Snapshot OpenSnapshot() =>
        new(parts, readers, revisionPins, () => published().Whole) { BetweenSteps = BetweenSteps };

    /// <summary>Waits until a snapshot has everything that was acknowledged before the call.</summary>
    private void AwaitWritten()
    {
        LogIndex acknowledged = published().AppliedIndex;
        PooledSteps.BeginWait();
        try
        {
            SpinWait.SpinUntil(() =>
            {
                using EpochPin pin = readers.Enter();
                return published().Whole.AppliedIndex >= acknowledged;
            });
        }
        finally
        {
            PooledSteps.EndWait();
        }
    }
}
