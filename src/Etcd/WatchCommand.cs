using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>A request to watch a range of keys.</summary>
public sealed record WatchCommand(KeyBounds Keys)
{
    /// <summary>The first revision to report; 0 to report only new changes.</summary>
    public Revision Start { get; init; }

    public bool ReturnPrevious { get; init; }

    /// <summary>Whether to send progress notifications from time to time while there are no events.</summary>
    public bool ProgressNotify { get; init; }

    /// <summary>
    /// How often the client itself asks for progress, because servers notify only every few minutes; null for never.
    /// </summary>
    public TimeSpan? ProgressInterval { get; init; }
}
