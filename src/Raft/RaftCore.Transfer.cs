using Keelson.Raft.Messages;
using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>Leadership transfer (dissertation, section 3.10).</summary>
internal sealed partial class RaftCore
{
    /// <summary>A member that has missed more heartbeats than this has probably ended.</summary>
    private const int MissedHeartbeatsMax = 2;

    private MemberId _transferee;
    private int _transferElapsed;
    private bool _mayChangeTransferee;

    /// <summary>The target of the current transfer; 0 for none.</summary>
    public MemberId Transferee => _transferee;

    /// <summary>
    /// The active voter with the longest log; 0 when there is none. From a quorum check until the next response, those
    /// count as active that were before it. One that responds to heartbeats comes before all that do not.
    /// An arbiter comes after the others that respond and take entries.
    /// </summary>
    /// <param name="mayBeBehind">Whether one that is still catching up will do.</param>
    public MemberId FindSuccessor(bool mayBeBehind) => _progress.Values
        .Where(each => (each.RecentlyActive || each.WasActive) && Configuration.Voters.Contains(each.Member)
            && (mayBeBehind || each.State == ProgressState.Replicate))
        .MaxBy(each => (Responds(each), IsPreferredToArbiters(each), each.Match))?.Member ?? default;

    /// <summary>
    /// Transfers leadership to <see cref="FindSuccessor"/>, and to another voter if that one falls silent meanwhile.
    /// Returns false when this member does not lead or has no successor.
    /// </summary>
    public bool HandOver(bool mayBeBehind)
    {
        if (!TransferLeadership(FindSuccessor(mayBeBehind)))
        {
            return false;
        }

        _mayChangeTransferee = true;
        return true;
    }

    /// <summary>
    /// Transfers leadership to a voter once it has the whole log. The leader accepts no proposals meanwhile, and gives
    /// up after one election timeout. Returns false when this member does not lead or the target cannot.
    /// </summary>
    public bool TransferLeadership(MemberId target)
    {
        if (Role != RaftRole.Leader || !Configuration.Voters.Contains(target)
            || !_progress.TryGetValue(target, out Progress? progress))
        {
            return false;
        }

        _mayChangeTransferee = false;
        if (_transferee != target)
        {
            _transferee = target;
            _transferElapsed = 0;
            ContinueTransfer(progress);
        }

        return true;
    }

    private void ContinueTransfer(Progress progress)
    {
        if (progress.Member == _transferee && progress.Match == _log.Last)
        {
            Send(Make(MessageKind.TimeoutNow, _transferee));
        }
    }

    private void TickTransfer()
    {
        if (_transferee.Value != 0 && ++_transferElapsed >= _options.ElectionTicks)
        {
            _transferee = default;
        }

        if (_mayChangeTransferee && _progress.TryGetValue(_transferee, out Progress? chosen) && !Responds(chosen)
            && _progress.TryGetValue(FindSuccessor(mayBeBehind: false), out Progress? other) && Responds(other))
        {
            _transferee = other.Member;
            ContinueTransfer(other);
        }
    }

    private bool Responds(Progress progress) =>
        _leaderTicks - progress.HeardTick <= MissedHeartbeatsMax * _options.HeartbeatTicks;

    private void HandleTimeoutNow(Message message)
    {
        if (Role == RaftRole.Follower && (Leader == message.From || Leader.Value == 0))
        {
            Campaign(forced: true);
        }
    }
}
