using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Host.Repair;

/// <summary>
/// Rebuilds the tree of keys from the history, for a store without other members: it sends its newest checkpoint to
/// itself. Leases and settings are only in their own trees, which must be whole.
/// </summary>
/// <remarks>
/// Up to the compact revision, only the tree knows which frames are garbage. Where it is damaged, all frames are taken.
/// That is wrong if reclaim has dropped a deletion but not yet the put before it, so the result counts only if no key
/// has come back: there are as many keys as the root says, and none is created while it exists.
/// </remarks>
internal sealed class IndexRebuild
{
    /// <summary>Without this advice, an operator would restore a backup and lose the writes since.</summary>
    public const string RoomAdvice =
        "the index may be rebuilt, but the disk has no room for a second copy of the data: free space and start again";

    private readonly Revision _compact;

    /// <summary>The hashes of the keys that may exist at the compact revision, and have not changed since.</summary>
    private readonly HashSet<ulong> _doubtful = [];

    private bool _hasTree = true;
    private bool _hasRevivedKey;
    private bool _lacksRoom;

    private IndexRebuild(RootRecord root) => _compact = new Revision(root.State.CompactRevision);

    public static bool MayCure(StoreDamageException damage) => NumberedFile.Matches(damage.File, "tree-");

    /// <summary>Opens a store, and rebuilds its index if that is known or found to be damaged.</summary>
    /// <param name="open">Closes the disk if it fails.</param>
    public static T Open<T>(
        Func<IDisk> openDisk, StoreOptions options, StoreDamageException? known, Func<IDisk, T> open)
    {
        bool lacksRoom = false;
        StoreOptions noting = options with { RebuildLacksRoom = options.RebuildLacksRoom + (() => lacksRoom = true) };
        try
        {
            return RebuildAndOpen(openDisk, noting, known, open);
        }
        catch (StoreDamageException damage) when (lacksRoom)
        {
            string found = $"{damage.Found}; {RoomAdvice}";
            throw new StoreDamageException(damage.File, damage.Offset, damage.Expected, found);
        }
    }

    private static T RebuildAndOpen<T>(
        Func<IDisk> openDisk, StoreOptions options, StoreDamageException? known, Func<IDisk, T> open)
    {
        IDisk disk = openDisk();
        bool hasTried = TryFor(disk, options, known);
        try
        {
            return open(disk);
        }
        catch (Exception exception)
            when (!hasTried && StoreDamageException.Find(exception) is { } damage && MayCure(damage))
        {
            disk = openDisk();
            TryFor(disk, options, damage);
            return open(disk);
        }
    }

    /// <summary>Returns whether there was anything to try. Closes the disk if it fails.</summary>
    private static bool TryFor(IDisk disk, StoreOptions options, StoreDamageException? found)
    {
        try
        {
            if ((found ?? DamageNote.Read(disk)) is not { } damage || !MayCure(damage))
            {
                return false;
            }

            Run(disk, options, damage);
            return true;
        }
        catch
        {
            (disk as IDisposable)?.Dispose();
            throw;
        }
    }

    /// <summary>Changes nothing if the index cannot be rebuilt. The store then reports its damage as before.</summary>
    private static void Run(IDisk disk, StoreOptions options, StoreDamageException damage)
    {
        IdentityHeader.RefuseNewer(disk);
        if (RootSlots.Read(disk) is not [var root, ..])
        {
            return;
        }

        using var target = new DamagedStore(disk, options, damage);
        var rebuild = new IndexRebuild(root);
        if (rebuild.TryBuild(new SharedDisk(disk), options, root, target) is { } state)
        {
            target.Install(state);
            options.Rebuilt(damage);
            return;
        }

        target.Discard();
        if (rebuild._lacksRoom)
        {
            options.RebuildLacksRoom();
        }
    }

    private RootRecord? TryBuild(IDisk disk, StoreOptions options, RootRecord root, DamagedStore target)
    {
        try
        {
            using StoreParts parts = OpenRoot(disk, options, root);
            var readers = new StoreReaders(parts.Pages, parts.History, parts.Epochs, () => parts.State);
            var snapshot = new Snapshot(parts, readers, new RevisionPins(new SystemClock()), () => parts.State);
            using var source =
                new StateSource(snapshot, StatePosition.Start, options.Tuning.StatePieceBytes) { IsKept = IsKept };
            using StateBuild build = target.ReceiveState();
            while (source.Next() is { } piece && build.Add(piece.Span) is null)
            {
                parts.Pages.Evict();
            }

            _lacksRoom = build.LacksRoom;
            return build.Result?.Trees[0].LiveCount == root.Trees[0].LiveCount && !_hasRevivedKey ? build.Result : null;
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            _lacksRoom = true;
            return null;
        }
        catch (Exception exception) when (exception is StoreDamageException or UnreadableFileException)
        {
            return null;
        }
    }

    private StoreParts OpenRoot(IDisk disk, StoreOptions options, RootRecord root)
    {
        try
        {
            return StoreParts.OpenRoot(disk, options, root);
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            _hasTree = false;
            return StoreParts.OpenRoot(disk, options, root with { Trees = [default, .. root.Trees[1..]] });
        }
    }

    private bool IsKept(HistoryFrame frame, VersionVisibility tree)
    {
        KeyValueView.TryRead(frame.KeyValue, out KeyValueView change);
        ulong key = Hash64.Compute(change.Key, 0);
        if (frame.Revision.Revision > _compact)
        {
            _hasRevivedKey |= _doubtful.Remove(key) && change.Version == 1;
            return true;
        }

        if (AskTree(frame, tree) is { } isKept)
        {
            return isKept;
        }

        if (frame.IsTombstone)
        {
            _doubtful.Remove(key);
        }
        else
        {
            _doubtful.Add(key);
        }

        return true;
    }

    /// <summary>Null if the tree is damaged where it has the key.</summary>
    private bool? AskTree(HistoryFrame frame, VersionVisibility tree)
    {
        try
        {
            return _hasTree ? SnapshotHistory.IsKeptByCompaction(frame, tree, _compact) : null;
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            return null;
        }
    }
}
