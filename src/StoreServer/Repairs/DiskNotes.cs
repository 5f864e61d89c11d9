using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Scrubbing;

namespace Keelson.StoreServer.Repairs;

/// <summary>
/// What a member has noted about its disk. It can be read while the member runs, and while it is down.
/// </summary>
public sealed record DiskNotes
{
    /// <summary>Damage that is not repaired; null if none is known.</summary>
    public string? Damage { get; init; }

    /// <summary>The causes of the last day's repairs, the oldest first.</summary>
    public IReadOnlyList<string> RecentRepairs { get; init; } = [];

    /// <summary>The damage since which the member stays out; null if it does not.</summary>
    public string? Retirement { get; init; }

    /// <summary>Null before the first scrub has ended.</summary>
    public DateTimeOffset? Scrubbed { get; init; }

    /// <summary>Those that are not acknowledged.</summary>
    internal IReadOnlyList<WriteLoss> Losses { get; init; } = [];

    public static DiskNotes Read(string directory, DateTimeOffset now)
    {
        IReadOnlyList<RepairRecord> records = RepairJournal.Read(directory);
        return new DiskNotes
        {
            Damage =
                NoteFile.Read(directory, LostLog.FileName)?.FirstOrDefault() ?? DamageNote.Read(directory)?.Message,
            RecentRepairs = [.. RepairJournal.FindRecent(records, now).Select(static record => record.Cause)],
            Retirement = records is [.., { Event: RepairEvent.Retired } last] ? last.Cause : null,
            Scrubbed = ScrubNote.Read(directory),
            Losses = ReadLosses(directory),
        };
    }

    private static IReadOnlyList<WriteLoss> ReadLosses(string directory)
    {
        try
        {
            return LostWrites.ListUnacknowledged(directory);
        }
        catch (UnauthorizedAccessException)
        {
            // A user who may not enter the directory finds none of the other notes either.
            return [];
        }
    }
}
