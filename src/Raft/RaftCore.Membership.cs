using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>Configuration changes, one at a time.</summary>
/// <remarks>
/// Example: in the cluster {1, 2, 3}, member 4 replaces member 3. The leader appends a joint configuration, in which
/// every election and every commit needs a majority of {1, 2, 3} and a majority of {1, 2, 4}. When this entry is
/// committed, the leader appends the configuration {1, 2, 4}. At no time can two separate majorities decide.
/// </remarks>
internal sealed partial class RaftCore
{
    private readonly ConfigurationHistory _configurations;

    /// <summary>
    /// Appends a changed configuration to the leader's log. A change of voters goes through a joint configuration,
    /// which the leader leaves automatically once it is committed.
    /// </summary>
    /// <param name="madeIn">The term in which the caller decided to propose it.</param>
    /// <param name="changes">The changes. Empty to write only the context, in order with configuration changes.</param>
    /// <param name="context">
    /// Returned with the committed entry. The entry that leaves a joint configuration has none.
    /// </param>
    /// <param name="entry">The index and term of the new entry.</param>
    public ProposalResult ProposeConfiguration(
        Term madeIn, IReadOnlyList<MemberChange> changes, ReadOnlyMemory<byte> context, out EntryId entry)
    {
        entry = default;
        ProposalResult result = MayPropose(madeIn);
        if (result != ProposalResult.Appended)
        {
            return result;
        }

        // A new leader must commit an entry of its own term first. Otherwise two leaders could change the cluster from
        // configurations that the other does not know.
        bool pending = Configuration.IsJoint || _configurations.CurrentIndex > _log.Committed
            || _log.TermOf(_log.Committed) != _term;
        if (pending)
        {
            return ProposalResult.ConfigurationPending;
        }

        Configuration next = ConfigurationChange.Begin(Configuration, changes);
        bool changesNothing = changes.Count > 0 && next == Configuration;
        if (next.Voters.Count == 0 || changesNothing || changes.Any(change => change.Member.Value == 0))
        {
            return ProposalResult.ConfigurationInvalid;
        }

        entry = AppendConfiguration(next, context.Span);
        return result;
    }

    private EntryId AppendConfiguration(Configuration configuration, ReadOnlySpan<byte> context)
    {
        EntryId entry = AppendOwn(EntryKind.Configuration, ConfigurationCodec.Encode(configuration, context));
        ApplyConfiguration();
        return entry;
    }

    // New members are probed from the end of the log; messages of removed members are ignored.
    private void ApplyConfiguration()
    {
        _progress.Replace(Configuration.Members.Where(each => each != Self).Select(FindOrBeginProgress));
        if (!Configuration.Voters.Contains(_transferee))
        {
            _transferee = default;
        }

        // After a removal, no member may be left whose response could confirm the waiting reads.
        GrantReads();
    }

    private Progress FindOrBeginProgress(MemberId member) => _progress.TryGetValue(member, out Progress? known)
        ? known
        : new Progress(member, _log.Last.Next, _options.AppendsInFlightMax, _options.AppendBytesInFlightMax)
        {
            RecentlyActive = true,
        };

    private void FinishConfiguration()
    {
        if (_configurations.CurrentIndex > _log.Committed)
        {
            return;
        }

        if (Configuration.IsJoint)
        {
            AppendConfiguration(ConfigurationChange.Leave(Configuration), []);
        }
        else if (!Configuration.IsVoter(Self))
        {
            TransferAndStepDown();
        }
    }

    // A leader that is not in the new configuration steps down when it is committed (Raft, section 6).
    private void TransferAndStepDown()
    {
        FlushAppends();
        Progress? best = _progress.Values
            .Where(each => each.Match == _log.Last && Configuration.Voters.Contains(each.Member))
            .MaxBy(Responds);
        if (best is not null)
        {
            Send(Make(MessageKind.TimeoutNow, best.Member));
        }

        BecomeFollower(_term, default);
    }
}
