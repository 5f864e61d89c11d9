using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Checks;

/// <summary>Checks whether a directory holds writes from before it was opened. Read-only.</summary>
internal static class EarlierWrites
{
    /// <summary>The index that stands for a backup's compacted entries, in both roots of a restored store.</summary>
    private static readonly LogIndex Restored = new(1);

    /// <summary>
    /// Whether the store is certain to have no entries. One that was restored and never used has none; one with a
    /// damaged log may have some.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote the store.</exception>
    public static bool AreRuledOutIn(IDisk disk)
    {
        IReadOnlyList<RootRecord> roots = RootSlots.Read(disk);
        LogIndex newest = roots.Count == 0 ? default : roots[0].State.AppliedIndex;
        LogIndex first = roots.Count == 2 && newest == Restored ? roots[1].State.AppliedIndex : default;
        return newest <= first && TryScan(disk, roots) is { } scan && scan.Tail.Index <= first;
    }

    /// <summary>False if the store is certain to hold no key and no user, not even in the end of its log.</summary>
    /// <inheritdoc cref="AreRuledOutIn" path="/exception"/>
    public static bool MayBeOfClients(IDisk disk)
    {
        try
        {
            IReadOnlyList<RootRecord> roots = RootSlots.Read(disk);
            if (roots is [{ State: { Revision.Value: > 1 } or { IsProtected: true } }, ..]
                || TryScan(disk, roots) is not { } scan)
            {
                return true;
            }

            using var replay = new LogReplay(disk, scan, roots.Count == 0 ? default : roots[0].State.AppliedIndex);
            while (replay.TryReadNext(out LogEntryView entry))
            {
                if (!entry.IsConfiguration && !entry.Payload.IsEmpty && HasClientRequest(entry.Payload))
                {
                    return true;
                }
            }

            return false;
        }
        catch (StoreDamageException)
        {
            return true;
        }
    }

    private static bool HasClientRequest(ReadOnlySpan<byte> payload)
    {
        var batch = new BatchReader(payload);
        while (batch.Next())
        {
            if (batch.Kind != RequestKind.Settings)
            {
                return true;
            }
        }

        return batch.Malformed;
    }

    /// <summary>Null if the log is damaged.</summary>
    private static LogScan? TryScan(IDisk disk, IReadOnlyList<RootRecord> roots)
    {
        LogIndex newest = roots.Count == 0 ? default : roots[0].State.AppliedIndex;
        LogIndex older = roots.Count == 0 ? default : roots[^1].State.AppliedIndex;
        var scan = new LogScan(disk, new LogRecoveryPoint(newest, older, Incarnation: 0));
        return scan.Run() is null ? scan : null;
    }
}
