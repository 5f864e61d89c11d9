using Keelson.Raft.Messages;
using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>Leadership transfer (dissertation, section 3.10).</summary>
public sealed partial class RaftCore
{
    private MemberId _transferee;
    private int _transferElapsed;

    /// <summary>The target of the current transfer; 0 for none.</summary>
    public MemberId Transferee => _transferee;

    /// <summary>
    /// The active voter with the longest log; 0 when there is none. From a quorum check until the next response, those
    /// count as active that were before it.
    /// </summary>
    /// <param name="mayBeBehind">Whether one that is still catching up will do.</param>
    public MemberId FindSuccessor(bool mayBeBehind) => _progress.Values
        .Where(each => (each.RecentlyActive || each.WasActive) && Configuration.Voters.Contains(each.Member)
            && (mayBeBehind || each.State == ProgressState.Replicate))
        .MaxBy(static each => (each.RecentlyActive, each.Match))?.Member ?? default;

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
    }

    private void HandleTimeoutNow(Message message)
    {
        if (Role == RaftRole.Follower && (Leader == message.From || Leader.Value == 0))
        {
            Campaign(forced: true);
        }
    }
}
