using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Repair;

/// <summary>
/// The log of a member whose store is damaged. A repair must keep what that member has promised: its term, its vote,
/// and each entry that it has acknowledged and that may still be committed.
/// </summary>
/// <param name="outline">What the files should hold.</param>
internal sealed class SurvivingLog(IDisk disk, LogOutline outline)
{
    private static readonly LogIndex Newest = new(long.MaxValue);

    private readonly UncachedDisk _disk = new(disk);

    public HardStateRecord HardState => outline.Tail.HardState;

    /// <summary>Whether the files still reach the end of the log, so that a start could forget nothing.</summary>
    public bool HasEnd => outline.Segments.Count == 0 || ScanAfter(Newest) is not null;

    /// <summary>Reads the log of a store that does not open.</summary>
    /// <exception cref="StoreDamageException">The log is damaged too, so the member's promises are unknown.</exception>
    public static LogOutline Read(IDisk disk)
    {
        IReadOnlyList<RootRecord> roots = DamagedStore.ReadRoots(disk);
        var point = roots.Count == 0
            ? new LogRecoveryPoint(default, Newest, Incarnation: 0)
            : new LogRecoveryPoint(roots[0].State.AppliedIndex, roots[^1].State.AppliedIndex, Incarnation: 0);
        var uncached = new UncachedDisk(disk);
        var scan = new LogScan(uncached, point) { NextHeader = CleanShutdownMarker.TryRead(uncached) };
        if (scan.Run() is { } damage)
        {
            throw new StoreDamageException(damage.File, damage.Offset, damage.Expected, damage.Found);
        }

        return scan.Chain.Count == 0
            ? throw new StoreDamageException(LogSegmentName.Of(1), 0, "a log", "none")
            : new LogOutline(scan.Chain, new SequenceNumber(scan.Tail.Next.Value - 1), scan.Tail);
    }

    /// <summary>A segment that was found damaged while the member ran may now look like the end of the log.</summary>
    /// <exception cref="StoreDamageException">
    /// Such damage is noted, in the part of the log that a start reads.
    /// </exception>
    public static void RequireNoNote(IDisk disk)
    {
        if (DamageNote.Read(disk) is { } damage && LogSegmentName.TryParse(damage.File, out long number)
            && number >= Read(disk).Segments[0].Number)
        {
            throw damage;
        }
    }

    /// <summary>Compares the log with a state, whose last entry is committed (Raft, section 7).</summary>
    public LogFit Fit(LogIndex index, Term term)
    {
        if (index >= outline.Tail.Index || term > outline.Tail.Term)
        {
            return LogFit.Superseded;
        }

        if (ScanAfter(index) is not { } scan)
        {
            return LogFit.Gap;
        }

        // Once an entry differs from the committed entry at its index, no entry after it can be committed.
        return FindTerm(scan, index) == term ? LogFit.Continues : LogFit.Superseded;
    }

    /// <summary>Whether a start from this entry reads the file.</summary>
    public bool Needs(string file, LogIndex index) =>
        LogSegmentName.TryParse(file, out long number) && ScanAfter(index)?.Chain[0].Number <= number;

    /// <summary>Null unless the files hold all records from that entry to the end.</summary>
    private LogScan? ScanAfter(LogIndex index)
    {
        try
        {
            // The segments from before an installed state are a whole chain too, but end before this log begins.
            var scan = new LogScan(_disk, new LogRecoveryPoint(default, index, Incarnation: 0));
            bool isWhole = scan.Run() is null && scan.Chain.Count > 0
                && scan.Chain[^1].Number >= outline.Segments[0].Number && scan.Tail.Next > outline.Durable;
            return isWhole ? scan : null;
        }
        catch (StoreDamageException)
        {
            return null;
        }
    }

    /// <summary>Null if the log ends before the entry.</summary>
    private Term? FindTerm(LogScan scan, LogIndex index)
    {
        using var replay = new LogReplay(_disk, scan, index.Previous);
        if (replay.TryReadNext(out LogEntryView entry) && entry.Index == index)
        {
            return entry.Term;
        }

        return scan.Tail.Index >= index ? scan.Start.Term : null;
    }
}
