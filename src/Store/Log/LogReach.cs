using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// An empty file whose name says which segment the log has reached. Without it, a log that has lost its newest segment
/// after a crash would look whole, since nothing in a segment says that another follows.
/// </summary>
/// <remarks>
/// The name changes only after a record behind the segment's start is durable. It may lag, so it needs no sync.
/// </remarks>
internal static class LogReach
{
    private const string Prefix = "reached-";

    public static bool IsFileName(string name) => NumberOf(name) > 0;

    public static string FileName(long segment) => Prefix + LogSegmentName.Of(segment);

    /// <summary>The segment that a file names; 0 for all other files.</summary>
    public static long NumberOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && LogSegmentName.TryParse(name[Prefix.Length..], out long number)
            ? number
            : 0;

    /// <summary>False if the disk is full.</summary>
    public static bool TryAdvance(IDisk disk, long segment)
    {
        try
        {
            string? old = Find(disk);
            if (old is null)
            {
                disk.Open(FileName(segment), DiskOpenMode.New).Dispose();
            }
            else if (NumberOf(old) < segment)
            {
                disk.Rename(old, FileName(segment));
            }

            return true;
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            return false;
        }
    }

    /// <summary>Called when the whole log goes.</summary>
    public static void Delete(IDisk disk)
    {
        while (Find(disk) is { } name)
        {
            disk.Delete(name);
        }
    }

    private static string? Find(IDisk disk)
    {
        string? last = null;
        foreach (string name in disk.List())
        {
            if (IsFileName(name))
            {
                last = name;
            }
        }

        return last;
    }
}
