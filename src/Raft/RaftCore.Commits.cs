using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>When followers learn the commit index.</summary>
internal sealed partial class RaftCore
{
    /// <summary>Ticks for which a follower that waits for a commit is told about it immediately.</summary>
    private const int CommitAwaitedTicks = 2;

    /// <summary>
    /// When false, followers learn the commit index with the next entries instead of by a message of its own; under
    /// load such messages were half of all. Followers that forwarded a proposal or asked for a read index are told
    /// immediately in either case.
    /// </summary>
    public bool TellsCommits { get; set; } = true;

    /// <summary>At least one follower does not know the current commit index yet.</summary>
    public bool HasUntoldCommits => Array.Exists(_progress.Values, IsBehindCommits);

    private bool IsBehindCommits(Progress progress) => !progress.IsPaused
        && progress.State == ProgressState.Replicate && progress.CommitSent < _log.Committed;

    private void ExpectCommitSoon(MemberId member)
    {
        if (_progress.TryGetValue(member, out Progress? progress))
        {
            progress.CommitAwaitedTicks = CommitAwaitedTicks;
        }
    }

    private void TickExpectedCommits()
    {
        foreach (Progress progress in _progress.Values)
        {
            progress.CommitAwaitedTicks = Math.Max(0, progress.CommitAwaitedTicks - 1);
        }
    }
}
