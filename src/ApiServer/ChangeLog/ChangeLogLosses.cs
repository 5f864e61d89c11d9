namespace Keelson.ApiServer.ChangeLog;

/// <summary>Remembers for a while what the change log has lost, since a burst is over before anybody looks.</summary>
internal sealed class ChangeLogLosses(TimeProvider time)
{
    private static readonly TimeSpan Memory = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private long? _unrecordedAt;
    private long? _shortenedAt;

    /// <summary>A change has no record, or one without its states.</summary>
    public void NoteUnrecorded()
    {
        lock (_lock)
        {
            _unrecordedAt = time.GetTimestamp();
        }
    }

    /// <summary>People's changes were deleted before they expired.</summary>
    public void NoteShortened()
    {
        lock (_lock)
        {
            _shortenedAt = time.GetTimestamp();
        }
    }

    /// <summary>Null if nothing was lost lately.</summary>
    public string? Describe()
    {
        lock (_lock)
        {
            return (IsRecent(_shortenedAt), IsRecent(_unrecordedAt)) switch
            {
                (true, true) => "changes were deleted before they expired, and others were not fully recorded",
                (true, false) => "changes were deleted before they expired",
                (false, true) => "changes were not fully recorded",
                _ => null,
            };
        }
    }

    private bool IsRecent(long? timestamp) => timestamp is { } then && time.GetElapsedTime(then) < Memory;
}
