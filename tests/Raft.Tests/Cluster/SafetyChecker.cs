using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using static Keelson.Raft.Tests.Cluster.ViolationMessage;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>
/// Checks the properties that must hold after every event (Raft, figure 3, and <see cref="RaftInvariants"/>). The first
/// violation fails the test.
/// </summary>
internal sealed class SafetyChecker
{
    private readonly Dictionary<Term, MemberId> _leaders = [];
    private readonly Dictionary<(Term Term, MemberId Voter), MemberId> _votes = [];
    private readonly Dictionary<EntryId, (Term Before, byte[] Payload)> _entries = [];
    private readonly List<Entry> _committed = [];
    private readonly List<(Term Entry, Term In)> _committedIn = [];
    private readonly Dictionary<MemberId, (Term Term, LogIndex Committed)> _seen = [];
    private readonly Dictionary<MemberId, MemberView> _views = [];

    public IReadOnlyList<Entry> Committed => _committed;

    public ForwardChecker Forwards { get; } = new();

    public required Func<IEnumerable<TestMember>> Members { get; init; }

    /// <summary>Called when a member applies an entry, which must be the same on all members.</summary>
    public void Applied(TestMember member, Entry entry)
    {
        Require(entry.Index == member.State.Last.Index.Next, $"{member.Id} applies {entry.Index} out of turn");
        int position = checked((int)entry.Index.Value) - 1;
        if (position < _committed.Count)
        {
            Require(Same(_committed[position], entry), $"{member.Id} applies another entry at {entry.Index}");
            return;
        }

        Require(position == _committed.Count, $"{entry.Index} is committed after {_committed.Count}");
        _committed.Add(entry);
        // The entry was committed in a term that this member knows, which is at most its own.
        _committedIn.Add((entry.Term, member.Core.Term));
        Forwards.Committed(entry);
    }

    public void Check(TestMember member)
    {
        if (member.IsDown)
        {
            return;
        }

        RaftCore core = member.Core;
        bool commits = false;
        if (_seen.TryGetValue(member.Id, out (Term Term, LogIndex Committed) seen))
        {
            Require(core.Term >= seen.Term, $"the term of {member.Id} falls from {seen.Term} to {core.Term}");
            Require(
                core.Committed >= seen.Committed,
                $"the commit index of {member.Id} falls from {seen.Committed} to {core.Committed}");
            commits = core.Role == RaftRole.Leader && core.Term == seen.Term && core.Committed > seen.Committed;
        }

        _seen[member.Id] = (core.Term, core.Committed);
        Require(core.Committed <= core.Last.Index, $"{member.Id} commits {core.Committed} beyond {core.Last}");
        if (core.Role == RaftRole.Leader)
        {
            _leaders.TryAdd(core.Term, member.Id);
            Require(_leaders[core.Term] == member.Id, $"{member.Id} and {_leaders[core.Term]} lead term {core.Term}");
        }

        CheckInvariants(member, commits);
    }

    public void Restarted(TestMember member) => _seen.Remove(member.Id);

    /// <summary>
    /// Called when a message is sent. No member votes twice in a term, and no two different entries have the same index
    /// and term.
    /// </summary>
    public void Sent(Message message)
    {
        if (message is { Kind: MessageKind.VoteResponse, Rejected: false })
        {
            _votes.TryAdd((message.Term, message.From), message.To);
            Require(_votes[(message.Term, message.From)] == message.To, $"{message.From} votes twice in a term");
        }

        if (message.Kind == MessageKind.Append)
        {
            CheckEntries(message);
        }
    }

    private void CheckEntries(Message message)
    {
        Term before = message.Previous.Term;
        foreach (Entry entry in message.Entries)
        {
            byte[] payload = entry.Payload.ToArray();
            var id = new EntryId(entry.Index, entry.Term);
            _entries.TryAdd(id, (before, payload));
            Require(_entries[id].Before == before, $"logs with {id} differ before it");
            Require(_entries[id].Payload.AsSpan().SequenceEqual(payload), $"logs with {id} differ in its payload");
            before = entry.Term;
            Forwards.Appended(entry);
        }
    }

    // Only invariants that concern the changed member can be violated now.
    private void CheckInvariants(TestMember member, bool commits)
    {
        MemberView view = member.View();
        MemberView before = _views.GetValueOrDefault(member.Id, view with { Log = [] });
        _views[member.Id] = view;
        RaftInvariants.AppliedIsDurable(view);
        if (commits)
        {
            RaftInvariants.CommittedIsDurable(view, ViewOf);
        }

        bool isSame = ReferenceEquals(before.Log, view.Log) && before.Committed == view.Committed
            && before.Term == view.Term && before.IsLeader == view.IsLeader;
        if (isSame)
        {
            return;
        }

        RaftInvariants.LeaderIsComplete(view, _committedIn);
        RaftInvariants.CommittedIsInEveryQuorum(view, ViewOf);
        foreach (MemberView other in Members().Where(each => each != member).Select(each => each.View()))
        {
            RaftInvariants.CommittedIsInEveryQuorum(other, ViewOf);
            RaftInvariants.OneLeaderATerm(view, other);
            RaftInvariants.CommittedLogsArePrefixes(view, other);
            RaftInvariants.LogsMatch(view, other);
            RaftInvariants.LeaderHasAllEntriesOfItsTerm(view, other);
            RaftInvariants.LeaderHasAllEntriesOfItsTerm(other, view);
            RaftInvariants.UpToDateLogsContainCommitted(view, other);
            RaftInvariants.UpToDateLogsContainCommitted(other, view);
        }
    }

    private MemberView ViewOf(MemberId id) => Members().Single(member => member.Id == id).View();

    private static bool Same(Entry left, Entry right) =>
        left.Term == right.Term && left.Kind == right.Kind && left.Payload.Span.SequenceEqual(right.Payload.Span);
}
