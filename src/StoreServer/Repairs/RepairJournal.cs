using Keelson.Base.Seams;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Repairs;

/// <summary>
/// The file "repairs": what has happened to a member's disk, a line for each event. It stops a member whose disk keeps
/// failing, also after a restart. One thread at a time writes.
/// </summary>
internal sealed class RepairJournal(string directory, TimeProvider time, ILogger logger)
{
    public const string FileName = "repairs";

    /// <summary>After this many repairs within <see cref="Period"/>, the next damage is not repaired.</summary>
    public const int RepairsMax = 3;

    public static readonly TimeSpan Period = TimeSpan.FromDays(1);

    private const int RecordsMax = 32;

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<RepairRecord> Records { get; private set; } = Read(directory);

    public int RecentRepairs => FindRecent(Records, time.GetUtcNow()).Length;

    /// <summary>Whether another repair would be one too many.</summary>
    public bool IsWornOut => RecentRepairs >= RepairsMax;

    /// <summary>A damaged line is skipped.</summary>
    public static IReadOnlyList<RepairRecord> Read(string directory) =>
        [.. (NoteFile.Read(directory, FileName) ?? []).Select(RepairRecord.Parse).OfType<RepairRecord>()];

    /// <summary>
    /// The repairs within the period. Those that a wrong clock has put far ahead do not count for ever.
    /// </summary>
    public static RepairRecord[] FindRecent(IEnumerable<RepairRecord> records, DateTimeOffset now) =>
        [.. records.Where(record => record.Event != RepairEvent.Retired && (now - record.Time).Duration() < Period)];

    /// <exception cref="IOException">The disk was retired.</exception>
    public void RequireInService()
    {
        if (Records is [.., { Event: RepairEvent.Retired } last])
        {
            throw new IOException(
                $"replace this disk: {directory} needed {RepairsMax} repairs in a day, and then {last.Cause}. The "
                + "member refuses to join until it starts with an empty directory, "
                + $"or without the file \"{FileName}\"");
        }
    }

    /// <summary>Called before a repair.</summary>
    /// <exception cref="IOException">There were too many, so the disk is retired.</exception>
    public void RequireWorthRepair(string cause)
    {
        if (IsWornOut)
        {
            Add(RepairEvent.Retired, cause);
        }

        RequireInService();
    }

    public void Add(RepairEvent what, string cause)
    {
        Records = [.. Records.TakeLast(RecordsMax - 1), new RepairRecord(time.GetUtcNow(), what, cause)];
        try
        {
            PrivateFiles.Write(Path.Combine(directory, FileName), string.Join('\n', Records) + '\n');
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            logger.NoteNotWritten(FileName, exception.Message);
        }
    }
}
