using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>The follower's part: appends, heartbeats and snapshots from the leader.</summary>
internal sealed partial class RaftCore
{
    private void FollowLeader(Message message)
    {
        Invariant.Require(Role != RaftRole.Leader);
        if (Role != RaftRole.Follower || Leader != message.From)
        {
            BecomeFollower(_term, message.From);
        }

        _elapsed = 0;
        switch (message.Kind)
        {
            case MessageKind.Append:
                HandleAppend(message);
                break;
            case MessageKind.Heartbeat:
                HandleHeartbeat(message);
                break;
            default:
                HandleSnapshot(message);
                break;
        }
    }

    private void HandleAppend(Message message)
    {
        if (!IsWellFormed(message))
        {
            return;
        }

        if (message.Previous.Index < _log.Committed)
        {
            // A delayed message: committed entries always match.
            AcceptAppend(message, _log.Committed);
        }
        else if (!_log.Holds(message.Previous))
        {
            Reject(message);
        }
        else
        {
            AppendFromLeader(message.Entries);
            var last = new LogIndex(message.Previous.Index.Value + message.Entries.Count);
            _log.Commit(message.Commit < last ? message.Commit : last);
            AcceptAppend(message, last);
        }
    }

    // The entries before a commit notice have their own responses. If one is lost, the leader asks again.
    private void AcceptAppend(Message append, LogIndex index)
    {
        if (!append.IsCommitNotice)
        {
            Accept(append.From, index);
        }
    }

    // Entries that match are kept: a delayed append must not shorten the log.
    private void AppendFromLeader(IReadOnlyList<Entry> entries)
    {
        foreach (Entry entry in entries)
        {
            if (_log.Holds(new EntryId(entry.Index, entry.Term)))
            {
                continue;
            }

            if (entry.Index <= _log.Last)
            {
                TruncateLog(entry.Index);
            }

            AppendToLog(entry);
        }
    }

    // Checks that indexes have no gaps and that terms never decrease or exceed the leader's.
    private static bool IsWellFormed(Message message)
    {
        LogIndex index = message.Previous.Index;
        Term term = message.Previous.Term;
        if (index.Value < 0 || index.Value > long.MaxValue - message.Entries.Count - 1)
        {
            return false;
        }

        foreach (Entry entry in message.Entries)
        {
            if (entry.Index != index.Next || entry.Term < term || entry.Term > message.Term)
            {
                return false;
            }

            if (entry.Kind == EntryKind.Configuration
                && !ConfigurationCodec.TryDecode(entry.Payload.Span, out _, out _))
            {
                return false;
            }

            (index, term) = (entry.Index, entry.Term);
        }

        return true;
    }

    private void Accept(MemberId leader, LogIndex index) =>
        SendWhenWritten(Make(MessageKind.AppendResponse, leader) with { Index = index });

    // The hint skips all entries with a higher term than the leader has at that index: the leader cannot have them.
    // Example: the leader's entry 9 is of term 3, but entries 5 to 9 here are of term 4. The hint is entry 4.
    private void Reject(Message message)
    {
        Send(Make(MessageKind.AppendResponse, message.From) with
        {
            Rejected = true,
            Index = message.Previous.Index,
            Hint = _log.LastAtMost(message.Previous.Index, message.Previous.Term),
        });
    }

    // The leader sends no commit index above what it knows this member to hold.
    private void HandleHeartbeat(Message message)
    {
        if (message.Commit <= _log.Last)
        {
            _log.Commit(message.Commit);
        }

        Send(Make(MessageKind.HeartbeatResponse, message.From) with { Round = message.Round });
    }

    private void HandleSnapshot(Message message)
    {
        EntryId last = message.Previous;
        if (last.Index <= _log.Committed || message.Configuration is null)
        {
            Accept(message.From, _log.Committed);
            return;
        }

        if (_log.Holds(last))
        {
            _log.Commit(last.Index);
        }
        else
        {
            Install(new SnapshotPoint(last, message.Configuration));
        }

        Accept(message.From, last.Index);
    }

    private void Install(SnapshotPoint point)
    {
        _log.Reset(point.Last);
        _configurations.Reset(point.Last.Index, point.Configuration);
        _writes.TruncateFrom(new LogIndex(1));
        _unwritten = point.Last.Index.Next;
        _snapshot = point;
    }
}
