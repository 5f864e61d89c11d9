namespace Keelson.StoreServer.Replication;

/// <summary>
/// Decides when a leader tells its followers of a commit by a message of its own. While entries follow each other
/// closely, it waits for the next one to carry the news. After a lone entry, that wait would only cost a timer.
/// </summary>
/// <remarks>Times are local milliseconds. Commit loop.</remarks>
internal sealed class CommitNotices
{
    /// <summary>The longest wait for a next entry, which also delays the watches on followers.</summary>
    public const long DelayMilliseconds = 2;

    /// <summary>An entry that comes later than this after the one before it is a lone one.</summary>
    private const long LoneGapMilliseconds = 2 * DelayMilliseconds;

    private long _appendedAt;
    private bool _isLone;

    /// <summary>When the wait ends; <see cref="long.MaxValue"/> if no commit waits.</summary>
    public long DueMilliseconds { get; private set; } = long.MaxValue;

    public bool AreDue(long now) => _isLone || now >= DueMilliseconds;

    public void Appended(long now)
    {
        _isLone = now - _appendedAt > LoneGapMilliseconds;
        _appendedAt = now;
    }

    /// <summary>Called after the leader has sent what it had to send.</summary>
    public void Sent(bool hasUntoldCommits, long now) =>
        DueMilliseconds = hasUntoldCommits ? Math.Min(DueMilliseconds, now + DelayMilliseconds) : long.MaxValue;
}
