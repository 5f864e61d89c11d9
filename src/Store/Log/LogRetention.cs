using Keelson.Base.Identity;

namespace Keelson.Store.Log;

/// <summary>The part of the log to retain for other members although no root needs it.</summary>
/// <param name="After">Entries after this one, for a member that is receiving the state up to it.</param>
/// <param name="Segments">The newest log in segments of the maximum size, for members that were away a while.</param>
internal readonly record struct LogRetention(LogIndex After, int Segments)
{
    /// <summary>The upper limit, in segments of any size; members that need more receive a snapshot.</summary>
    public const int SegmentsMax = 64;

    public static LogRetention None => new(new LogIndex(long.MaxValue), 0);
}
