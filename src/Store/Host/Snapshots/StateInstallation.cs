using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Maintenance;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Makes a received state the store's content, atomically: writing its root is the switch. No store may be open in the
/// directory. Safe to interrupt at any point.
/// </summary>
/// <remarks>
/// A new log begins after the state. Its first segment repeats the member's term and vote, which must never be lost.
/// Until the root is written, recovery of the old log does not reach that segment; afterwards it ignores the old
/// segments.
/// </remarks>
internal static class StateInstallation
{
    /// <param name="state">What <see cref="StateBuild"/> made.</param>
    /// <param name="hardState">The member's last term and vote.</param>
    /// <param name="segmentBytes">The size of the log's segments.</param>
    /// <param name="incarnation">64 fresh random bits.</param>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static void Run(IDisk disk, RootRecord state, HardStateRecord hardState, int segmentBytes, ulong incarnation)
    {
        BeginLog(disk, state.State, hardState, segmentBytes, incarnation);
        WriteRoots(disk, state);
    }

    /// <summary>Switches to a state from whose last entry the log on the disk continues.</summary>
    public static void WriteRoots(IDisk disk, RootRecord state)
    {
        CleanShutdownMarker.Delete(disk);
        IReadOnlyList<RootRecord> before = RootSlots.Read(disk);
        RootRecord root = before.Count == 0
            ? state
            : state with { Sequence = before[0].Sequence + 1, Lineage = before[0].Lineage + 1 };
        // Written twice, so that no root slot refers to the removed log.
        Write(disk, root);
        Write(disk, root with { Sequence = root.Sequence + 1 });
    }

    private static void Write(IDisk disk, RootRecord root)
    {
        var files = new SegmentFiles(disk);
        files.Write(RootSlots.FileName(root.Sequence), 0, root.Encode());
        files.Sync();
    }

    /// <summary>Creates an empty log that begins after the state.</summary>
    public static void BeginLog(
        IDisk disk, StoreState state, HardStateRecord hardState, int segmentBytes, ulong incarnation)
    {
        CleanShutdownMarker.Delete(disk);
        long last = 0;
        foreach (string name in disk.List())
        {
            last = Math.Max(last, LogSegmentName.TryParse(name, out long number) ? number : LogReach.NumberOf(name));
            if (LogSegmentName.IsPrewrite(name))
            {
                disk.Delete(name);
            }
        }

        var options = new LogOptions { SegmentBytes = segmentBytes, SectorBytes = disk.SectorBytes };
        var first = new PreparedSegment(last + 1, options.FirstSegmentBytes);
        new LogSegmentWork(LogSegmentWorkKind.Prewrite, first.Number, 0, first.Bytes).Run(disk);
        LogTail tail = LogTail.Empty with
        {
            Index = state.AppliedIndex,
            Term = state.AppliedTerm,
            IndexMax = state.AppliedIndex,
            HardState = hardState,
        };
        using var log = new LogAppender(options, incarnation, tail, []);
        log.AdoptSegments([first], [], first.Number);
        LogRecovery.WriteStart(disk, log);
    }
}
